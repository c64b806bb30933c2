package spelling

import (
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// plainLetters has the Latin letters that Unicode does not split into a letter and an accent.
var plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "ħ", "h", "þ", "th", "ı", "i")

// SortKey orders texts for people. It ignores case, and accents on Latin and Greek letters, so that Évora comes before Zug.
func SortKey(text string) string {
	var letter rune
	plain := strings.Map(func(r rune) rune {
		if r <= unicode.MaxASCII || !unicode15.IsMark(r) {
			letter = r
		} else if unicode15.In(letter, unicode.Latin, unicode.Greek) {
			return -1
		}
		return lower(r)
	}, unicode15.NFD(text))
	return plainLetters.Replace(unicode15.NFC(plain))
}
