package defense

import (
	"strings"
	"sync/atomic"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// char is what the rules ask about a character. Unicode's tables take a search for each question,
// which would make other scripts many times dearer than ASCII.
type char struct {
	lower rune
	// lookAlike is the Latin letter that it looks like, or itself.
	lookAlike rune
	// token says that it belongs to a word, accent that it is a mark without width, and format that
	// it is an invisible part of an emoji or of a script.
	token, letter, digit, accent, format bool
	// wide says that it is a letter of a script that is written without spaces or with a syllable to the letter.
	lowerCase, wide, latin, cyrillic, vowel bool
	// alone says that no normal form joins it to the character before it, and that forms is set.
	alone bool
	forms [2]shortText
}

// The forms of a char.
const (
	foldedForm = iota
	decomposedForm
)

type shortText struct {
	length uint8
	bytes  [9]byte // enough for the three parts of a Korean syllable
}

func (t *shortText) set(text string) (fits bool) {
	t.length = uint8(copy(t.bytes[:], text))
	return len(text) <= len(t.bytes)
}

const (
	charsInPage = 128
	// rareChars is where the planes begin that are not worth remembering.
	rareChars = 0x20000
)

// charPages is a cache, of which a page is filled when a text first has one of its characters.
var charPages [rareChars / charsInPage]atomic.Pointer[[charsInPage]char]

func charOf(r rune) *char {
	if r < rareChars {
		if page := charPages[r/charsInPage].Load(); page != nil {
			return &page[r%charsInPage]
		}
	}
	return newChar(r)
}

func newChar(r rune) *char {
	if r >= rareChars {
		return new(describe(r))
	}
	page, first := new([charsInPage]char), r-r%charsInPage
	for i := range page {
		c, text := &page[i], string(first+rune(i))
		*c = describe(first + rune(i))
		c.alone = text != string(utf8.RuneError) && norm.NFKC.PropertiesString(text).BoundaryBefore() &&
			norm.NFKC.PropertiesString(norm.NFKD.String(text)).BoundaryBefore() &&
			c.forms[foldedForm].set(fold(text)) && c.forms[decomposedForm].set(norm.NFD.String(text))
	}
	charPages[r/charsInPage].Store(page)
	return &page[r%charsInPage]
}

func describe(r rune) char {
	c := char{
		lower: unicode.ToLower(r), lookAlike: latinLookAlike(r), lowerCase: unicode.IsLower(r),
		letter: unicode.IsLetter(r), digit: unicode.IsDigit(r), accent: unicode.Is(unicode.Mn, r),
		format: unicode.In(r, unicode.Cf, unicode.Variation_Selector),
		latin:  unicode.Is(unicode.Latin, r), cyrillic: unicode.Is(unicode.Cyrillic, r),
		wide: unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul,
			unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar),
	}
	c.token = c.letter || c.digit || unicode.IsMark(r) && !c.format
	// Every Latin letter outside a-z is taken for a vowel: most are accented vowels, and the rest
	// is not held against its language.
	c.vowel = c.latin && r >= utf8.RuneSelf || strings.ContainsRune("aeiouyаеёиоуыэюяіїє", r)
	return c
}

// appendForms appends a form of each character of a text to b. It reports false, and returns b as it
// was, if the form of the text may not be that of its characters one by one.
func appendForms(b, text []byte, form int) ([]byte, bool) {
	out := b
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		c := charOf(r)
		if !c.alone {
			return b, false
		}
		f := &c.forms[form]
		out, text = append(out, f.bytes[:]...)[:len(out)+int(f.length)], text[size:] // a fixed length is quicker to copy
	}
	return out, true
}
