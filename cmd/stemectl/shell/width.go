package shell

import (
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/width"
)

// ColumnGap is the number of spaces between two columns.
const ColumnGap = 2

// Width returns how many positions a text takes on a terminal, once its control characters are escaped.
func Width(text string) (n int) {
	for _, r := range printable(text) {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	if unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) {
		return 0
	}
	kind := width.LookupRune(r).Kind()
	if kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
		return 2
	}
	return 1
}

// Cut shortens a text to a width, and ends it with an ellipsis if it does.
func Cut(text string, most int) string {
	text = printable(text)
	if Width(text) <= most {
		return text
	}
	head, _ := splitAtWidth(text, most-1)
	return head + "…"
}

func splitAtWidth(text string, most int) (head, rest string) {
	used := 0
	for i, r := range text {
		used += runeWidth(r)
		if used > most {
			return text[:i], text[i:]
		}
	}
	return text, ""
}

// wrap breaks a text into lines at its spaces. A word that is wider than a line stays whole.
func wrap(text string, most int) (lines []string) {
	for {
		head, rest := splitAtWidth(text, most+1)
		if rest == "" && Width(head) <= most {
			return append(lines, text)
		}
		at := strings.LastIndexByte(head, ' ')
		if at <= 0 {
			at = strings.IndexByte(rest, ' ')
			if at < 0 {
				return append(lines, text)
			}
			at += len(head)
		}
		lines = append(lines, text[:at])
		text = text[at+1:]
	}
}

// TableWidth returns the width of a table whose columns have some widths.
func TableWidth(widths []int) int {
	total := ColumnGap * (len(widths) - 1)
	for _, w := range widths {
		total += w
	}
	return total
}

// Fit narrows the widest columns until a table fits into a total width. No column gets narrower than its
// least width, so the table may still be too wide.
func Fit(widths, least []int, total int) []int {
	fitted := slices.Clone(widths)
	for i := range fitted {
		fitted[i] = min(fitted[i], max(least[i], total))
	}
	for excess := TableWidth(fitted) - total; excess > 0; excess-- {
		widest := -1
		for i, w := range fitted {
			if w > least[i] && (widest < 0 || w >= fitted[widest]) {
				widest = i
			}
		}
		if widest < 0 {
			break
		}
		fitted[widest]--
	}
	return fitted
}
