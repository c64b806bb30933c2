package defense

import (
	"bytes"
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
	// mark is the combining class of a mark that no normal form changes or joins to a letter, as most
	// in Hindi and Thai. Its forms are set too. lastClass is that of the end of the decomposed character.
	mark, lastClass uint8
	forms           [2]shortText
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
		if text == string(utf8.RuneError) || !c.forms[foldedForm].set(fold(text)) || !c.forms[decomposedForm].set(norm.NFD.String(text)) {
			continue
		}
		is, parts := norm.NFKC.PropertiesString(text), norm.NFKD.String(text)
		c.alone, c.lastClass = is.BoundaryBefore() && norm.NFKC.PropertiesString(parts).BoundaryBefore(), is.TrailCCC()
		if parts == text && norm.NFKC.QuickSpanString(text) == len(text) {
			c.mark = is.CCC()
		}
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

// appendForms appends a form of a text to b, character by character. Where characters may join or
// change places, package norm gets them from the last one that is alone up to the next.
func appendForms(b, text []byte, form int) []byte {
	const fewMarks = 16 // in bytes; package norm breaks up long runs
	start, written, class := 0, len(b), uint8(0)
	for i := 0; i < len(text); {
		r, size := utf8.DecodeRune(text[i:])
		c := charOf(r)
		if c.alone {
			start, written = i, len(b)
		} else if c.mark <= class || i-start > fewMarks {
			if n := bytes.IndexFunc(text[i:], func(r rune) bool { return charOf(r).alone }); n >= 0 {
				i += n
			} else {
				i = len(text)
			}
			if form == foldedForm {
				b = append(b[:written], fold(string(text[start:i]))...)
			} else {
				b = append(b[:written], norm.NFD.String(string(text[start:i]))...) // a copy, so that text can stay on its stack
			}
			continue
		}
		f := &c.forms[form]
		b, i, class = append(b, f.bytes[:]...)[:len(b)+int(f.length)], i+size, c.lastClass // a fixed length is quicker to copy
	}
	return b
}
