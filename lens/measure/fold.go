package measure

import (
	"bytes"
	"sync/atomic"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Fold is the identity of a value that is read as a text: two such values
// are the same answer if their folds are equal. Letter case, white space
// around and repeated inside, and compatibility forms of characters do not matter,
// and neither does the kind of the value: a number counts as the shortest text
// without an exponent, a boolean as true or false, a reference as its name. The
// fold of a fold is itself.
func Fold(v assertion.ObjectValue) string { return foldText(spelling(v)) }

func foldText(s string) string {
	if !isASCII(s) {
		if folded, ok := foldEach(s); ok {
			return folded
		}
		return foldUnicode(s)
	}
	b := append(make([]byte, 0, 512), s...)
	n, wasSpace := 0, 1 // a number, because a branch on spaces cannot be predicted
	for _, c := range b {
		c = foldedASCII[c]
		isSpace := 0
		if c == ' ' {
			isSpace = 1
		}
		b[n] = c
		n, wasSpace = n+1-(isSpace&wasSpace), isSpace
	}
	b = b[:max(0, n-wasSpace)]
	if string(b) == s {
		return s
	}
	return string(b)
}

func isASCII(s string) bool {
	var all byte
	for i := range len(s) {
		all |= s[i]
	}
	return all < utf8.RuneSelf
}

// foldedASCII maps letters to lower case, and white space to a space.
var foldedASCII = func() (table [256]byte) {
	for c := range rune(utf8.RuneSelf) {
		table[c] = byte(unicode15.ToLower(c))
		if unicode.IsSpace(c) {
			table[c] = ' '
		}
	}
	return table
}()

// foldUnicode folds until nothing changes: a folded letter may compose with the
// mark that follows it. The second round, as a rule, is the last.
func foldUnicode(s string) string {
	for range 8 {
		next := foldOnce(s)
		if next == s {
			break
		}
		s = next
	}
	return s
}

// foldEach is foldUnicode at a fraction of the cost, for a text whose characters are folded one by one.
func foldEach(s string) (folded string, ok bool) {
	b, space := make([]byte, 0, 512), false
	for _, c := range s {
		c = foldOfChar(c)
		switch {
		case c < 0:
			return "", false
		case c == ' ':
			space = len(b) > 0
			continue
		case space:
			b, space = append(b, ' '), false
		}
		b = utf8.AppendRune(b, c)
	}
	return string(b), true
}

const charsInPage = 128

// charFolds is a cache for foldOfChar. A page is filled when a text first has one of its characters.
var charFolds [0x20000 / charsInPage]atomic.Pointer[[charsInPage]rune]

// foldOfChar returns the fold of a character, or -1 unless that is one character whatever stands beside it.
func foldOfChar(c rune) rune {
	if int(c/charsInPage) >= len(charFolds) {
		return -1
	}
	page := charFolds[c/charsInPage].Load()
	if page == nil {
		page = new([charsInPage]rune)
		for i := range page {
			page[i] = foldAlone(c - c%charsInPage + rune(i))
		}
		charFolds[c/charsInPage].Store(page)
	}
	return page[c%charsInPage]
}

func foldAlone(c rune) rune {
	if unicode.IsSpace(c) {
		return ' '
	}
	separate := func(s string) bool { return unicode15.BoundaryBefore(unicode15.NFKD(s)) }
	folded := foldUnicode(string(c))
	if r, size := utf8.DecodeRuneInString(folded); size > 0 && size == len(folded) && separate(string(c)) && separate(folded) {
		return r
	}
	return -1
}

func foldOnce(s string) string {
	b := make([]byte, 0, len(s)+16)
	space := false
	for i, c := range s {
		if unicode.IsSpace(c) {
			space = len(b) > 0
			continue
		}
		if space {
			b = append(b, ' ')
			space = false
		}
		if c < utf8.RuneSelf {
			b = append(b, byte(c))
			continue
		}
		if plain := unicode15.Decomposition(s[i:]); plain != nil && !meaningful(c, plain) {
			b = append(b, plain...)
		} else {
			b = utf8.AppendRune(b, c)
		}
	}
	return unicode15.NFC(unicode15.Fold(string(b)))
}

// meaningful reports whether the form of a compatibility character says something
// that is lost in the plain characters: 10² is not 102, 1½ is not 11/2, ① is not 1.
// Full-width digits are plain digits.
func meaningful(c rune, plain []byte) bool {
	switch {
	case unicode15.Is(unicode.Nd, c), '\uff00' <= c && c <= '\uffef': // other widths
		return false
	case unicode15.In(c, unicode.No, unicode.Lm, raised):
		return true
	}
	return bytes.ContainsAny(plain, " 0123456789")
}

// raised are the superscripts and subscripts that are neither numbers nor modifier
// letters.
var raised = &unicode.RangeTable{
	R16:         []unicode.Range16{{0xaa, 0xaa, 1}, {0xba, 0xba, 1}, {0x2070, 0x209f, 1}, {0x2120, 0x2122, 2}, {0x3192, 0x319f, 1}},
	LatinOffset: 2,
}
