package prose

import (
	"iter"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Text finds quotations in consecutive passages.
type Text struct {
	joined string
	// ends has the offset in joined at which each passage ends.
	ends []int
	// inWord says for each offset in joined, and for its end, whether that is inside a word.
	inWord []bool
}

// NewText takes passages in their order.
func NewText(passages []string) Text {
	var joined strings.Builder
	var t Text
	for _, passage := range passages {
		for _, field := range fields(passage) {
			t.inWord = append(t.inWord, make([]bool, len(field))...)
			before := ' '
			for i, r := range field {
				t.inWord[joined.Len()+i], before = oneWord(before, r), r
			}
			joined.WriteString(field)
		}
		t.ends = append(t.ends, joined.Len())
	}
	t.joined, t.inWord = joined.String(), append(t.inWord, false)
	return t
}

// Locate returns the places of the passages that the first occurrence of a quotation lies in, or nil
// if it does not occur as whole words or is not Substantial. Only spacing and the shape of quotation
// marks may differ.
func (t Text) Locate(quote string) []int {
	for passages := range t.Occurrences(quote) {
		return passages
	}
	return nil
}

// Occurrences is Locate for the first occurrence that begins in each passage.
func (t Text) Occurrences(quote string) iter.Seq[[]int] {
	return func(yield func([]int) bool) {
		if !Substantial(quote) {
			return
		}
		joined := strings.Join(fields(quote), "")
		for from := 0; ; {
			skipped := strings.Index(t.joined[from:], joined)
			if skipped < 0 {
				return
			}
			from += skipped
			if t.inWord[from] || t.inWord[from+len(joined)] {
				from++
				continue
			}
			passages := t.passagesAt(from, from+len(joined))
			if !yield(passages) {
				return
			}
			from = t.ends[passages[0]]
		}
	}
}

// passagesAt returns the places of the passages that a range of the joined text lies in.
func (t Text) passagesAt(from, to int) (passages []int) {
	for i, end := range t.ends {
		if end > from {
			passages = append(passages, i)
		}
		if end >= to {
			break
		}
	}
	return passages
}

var plainQuotes = strings.NewReplacer("‘", "'", "’", "'", "“", `"`, "”", `"`)

func fields(text string) []string { return strings.Fields(plainQuotes.Replace(norm.NFC.String(text))) }

// Substantial reports whether a quotation can support a claim. It needs two letters, or else one
// character that means something alone: a digit, a Chinese character or a Korean syllable.
func Substantial(quote string) bool {
	letters := 0
	for _, r := range norm.NFC.String(quote) {
		if unicode.IsLetter(r) || letters > 0 && unicode.IsMark(r) {
			letters++
		}
		if letters == 2 || unicode.In(r, unicode.N, unicode.Han, unicode.Hangul) {
			return true
		}
	}
	return false
}

// oneWord reports whether two neighbouring characters are surely parts of one word or number.
func oneWord(a, b rune) bool {
	return unicode.IsDigit(a) && unicode.IsDigit(b) || spaced(a) && spaced(b)
}

// spaced reports whether a character is a letter of a script that sets every word apart. The others
// have no spaces, or attach particles to their words.
func spaced(r rune) bool {
	return unicode.In(r, unicode.L, unicode.M) && !unicode.In(r, unicode.Common, unicode.Han, unicode.Hiragana, unicode.Katakana,
		unicode.Hangul, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar, unicode.Tibetan, unicode.Arabic, unicode.Hebrew)
}
