package prose

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// LooseText finds quotations without regard to case, spacing and punctuation.
type LooseText struct {
	written []rune
	// folded is what is compared. origins has, for each of its bytes, the position in written.
	folded  string
	origins []int
}

// NewLooseText takes passages in their order. Punctuation between digits counts, since 2.4 is not 24.
func NewLooseText(passages ...string) LooseText {
	t := LooseText{written: []rune(norm.NFC.String(strings.Join(passages, " ")))}
	var folded strings.Builder
	for i, r := range t.written {
		inNumber := unicode.IsDigit(t.at(i-1)) && unicode.IsDigit(t.at(i+1))
		if unicode.IsSpace(r) || (unicode.IsPunct(r) || r == '`') && !inNumber {
			continue
		}
		folded.WriteRune(unicode.ToLower(unicode.ToUpper(r)))
		for len(t.origins) < folded.Len() {
			t.origins = append(t.origins, i)
		}
	}
	t.folded = folded.String()
	return t
}

// at returns the character at a position, or a space outside the text.
func (t LooseText) at(i int) rune {
	if i < 0 || i >= len(t.written) {
		return ' '
	}
	return t.written[i]
}

// Find returns the first whole words of the text that a quotation stands for, as they are written there, or "".
func (t LooseText) Find(quote string) string {
	sought := NewLooseText(quote).folded
	for from := 0; sought != ""; from++ {
		skipped := strings.Index(t.folded[from:], sought)
		if skipped < 0 {
			break
		}
		from += skipped
		first := t.origins[from]
		last := t.origins[from+len(sought)-1]
		if !oneWord(t.at(first-1), t.at(first)) && !oneWord(t.at(last), t.at(last+1)) {
			return string(t.written[first : last+1])
		}
	}
	return ""
}
