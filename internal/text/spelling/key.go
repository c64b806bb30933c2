package spelling

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

const (
	blanks     = " _\u00a0"
	separators = blanks + "-."
	// latinEnd is the end of the blocks whose accents Loose ignores. In other scripts a
	// mark often makes a different letter.
	latinEnd = 0x250
)

// Key is equal for names that differ only in case, spaces and underscores. A gap between
// two digits counts: item_1_11 is not item_11_1.
func Key(name string) string { return fold(name, blanks, lower) }

// Loose is like Key, but also ignores hyphens, dots, and accents on Latin letters.
func Loose(name string) string { return fold(name, separators, base) }

func fold(name, ignored string, letter func(rune) rune) string {
	var key strings.Builder
	key.Grow(len(name))
	last, gap := rune(0), false
	for _, r := range name {
		if strings.ContainsRune(ignored, r) {
			gap = true
			continue
		}
		if gap && isDigit(last) && isDigit(r) {
			key.WriteByte(' ')
		}
		key.WriteRune(letter(r))
		last, gap = r, false
	}
	return key.String()
}

func isDigit(r rune) bool { return '0' <= r && r <= '9' }

// lower goes through upper case so that σ and ς agree.
func lower(r rune) rune { return unicode15.ToLower(unicode15.ToUpper(r)) }

// base returns a letter in lower case and without its accent.
func base(r rune) rune {
	if r >= utf8.RuneSelf && r < latinEnd {
		r, _ = utf8.DecodeRuneInString(unicode15.NFD(string(r)))
	}
	return lower(r)
}

// Unaccented ignores case and accents as Loose does, but keeps the gaps: "art" is not in "bar table".
func Unaccented(name string) string {
	return strings.Map(func(r rune) rune {
		if r < utf8.RuneSelf || unicode.IsSpace(r) {
			return unicode15.ToLower(r)
		}
		r, _ = utf8.DecodeRuneInString(Loose(string(r)))
		return r
	}, name)
}
