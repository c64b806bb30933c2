package mcp

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
)

// separators give the lines of an answer their structure.
const separators = `|=()[],;"…`

// quote makes stored text safe to put into a line. Most needs no quotes.
func quote(text string) string {
	plain := text != "" && text == strings.TrimSpace(text) && text[0] != '#' && !strings.ContainsAny(text, separators) &&
		!strings.ContainsFunc(text, unprintable)
	if plain {
		return text
	}
	return strconv.Quote(text)
}

func unprintable(r rune) bool { return !strconv.IsPrint(r) }

// oneLine is for the node's own sentences, which may contain stored names.
func oneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unprintable(r) {
			return ' '
		}
		return r
	}, text)
}

// fitting returns the longest start of text that takes at most width bytes between quotes.
func fitting(text string, width int) string {
	var buffer [16]byte
	for i, r := range text {
		width -= len(strconv.AppendQuote(buffer[:0], string(r))) - len(`""`)
		if width < 0 {
			return text[:i]
		}
	}
	return text
}

// excerpt quotes text, or as much of it as fits.
func excerpt(text string, width int) string {
	if start := fitting(text, width); len(start) < len(text) {
		return strconv.Quote(start) + "…"
	}
	return quote(text)
}

// shorten cuts text that needs no quoting.
func shorten(text string, width int) string {
	if len(text) <= width {
		return text
	}
	for width > 0 && !utf8.RuneStart(text[width]) {
		width--
	}
	return text[:width] + "…"
}

// enumerate lists at least one item and as many as fit, and counts the rest of total.
func enumerate[T any](items []T, total, width int, show func(T) string) string {
	shown, more := firstWithin(items, total, width, show)
	if more != "" {
		shown = append(shown, more)
	}
	return strings.Join(shown, ", ")
}

// firstWithin shows the first items that fit into a width, and says how many more there are, if any.
func firstWithin[T any](items []T, total, width int, show func(T) string) (shown []string, more string) {
	for _, item := range items {
		text := show(item)
		width -= len(text) + len(", ")
		if width < 0 && len(shown) > 0 {
			break
		}
		shown = append(shown, text)
	}
	if rest := max(total, len(items)) - len(shown); rest > 0 {
		more = fmt.Sprintf("+%d more", rest)
	}
	return shown, more
}

func count[N int | uint64](n N, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func hashText(h assertion.Hash) string { return "#" + h.Short() }

func dateText(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format(time.DateOnly) }

func timeText(unix uint64) string { return time.Unix(int64(unix), 0).UTC().Format(time.RFC3339) }

func questionText(subject, predicate string) string { return quote(subject) + " | " + quote(predicate) }
