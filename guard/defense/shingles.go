package defense

import (
	"bytes"
	"slices"
	"unicode/utf8"
)

const (
	// shingleLen is the number of characters, or of words, in a shingle.
	shingleLen = 3
	// wordShingles is the number of words from which shingles are of words. By
	// words, an exchanged word in n touches 3 of n−2 shingles, so two copies that
	// each exchange two words have the similarity (n−14)/(n+10) at worst: 0.89 at
	// 200, but below 0.8 for 100 words, where a copy must be compared by
	// characters. A long text must not be: sequences of three letters are so few
	// that any two long texts of one language, or two reports on one form, hold
	// much the same ones.
	wordShingles = 200
	// maxShingleBytes is how much of a text is compared.
	maxShingleBytes = 8 << 10
)

// shingleText is a text as the flood rule sees it: folded, lower case, letters
// and digits only, with single spaces between words, so that punctuation, case
// and spacing make no other text of it.
type shingleText struct {
	folded []byte
	words  int
	// letters counts letters, wide those of scripts without spaces.
	letters, wide int
}

// newShingleText reads text into buf, which is empty, or into a larger one.
func newShingleText(text string, buf []byte) shingleText {
	if len(text) > maxShingleBytes {
		end := maxShingleBytes
		for !utf8.RuneStart(text[end]) {
			end--
		}
		text = text[:end]
	}
	read := append(buf, text...)
	if !isASCII(text) {
		read = appendFolded(read, read)[len(text):]
	}
	t := shingleText{folded: read[:0]} // it never overtakes what is read
	gap := true
	for len(read) > 0 {
		first, size := tokenByte[read[0]], 1
		var c *char
		if read[0] >= utf8.RuneSelf {
			var r rune
			r, size = utf8.DecodeRune(read)
			c = charOf(r)
			if c.token {
				first = read[0]
			}
		}
		rest := read[1:size]
		read = read[size:]
		if first == 0 {
			gap = true
			continue
		}
		if gap {
			if t.words > 0 {
				t.folded = append(t.folded, ' ')
			}
			t.words++
			gap = false
		}
		t.folded = append(t.folded, first)
		if c == nil {
			if first >= 'a' {
				t.letters++
			}
			continue
		}
		t.folded = append(t.folded, rest...)
		if c.letter {
			t.letters++
			if c.wide {
				t.wide++
			}
		}
	}
	return t
}

// comparable reports whether the text is long enough to mean something of its
// own, rather than to be a value that many honest claims share.
func (t shingleText) comparable(c FloodConfig) bool {
	return t.words >= c.MinWords && t.letters >= c.MinLetters || 2*t.wide >= c.MinLetters
}

// appendShingles appends the hash of each shingle of a folded text, repetitions included.
func appendShingles(all []uint64, folded []byte) []uint64 {
	words := bytes.Count(folded, []byte{' '}) + 1
	if words < wordShingles {
		return appendCharShingles(all, folded)
	}
	all = slices.Grow(all, words)
	var window [shingleLen]uint64
	for n := 1; n <= words; n++ {
		h := uint64(fnvOffset)
		for len(folded) > 0 {
			r, size := utf8.DecodeRune(folded)
			folded = folded[size:]
			if r == ' ' {
				break
			}
			h = (h ^ uint64(r)) * fnvPrime
		}
		window[0], window[1], window[2] = window[1], window[2], mix(h)
		if n >= shingleLen {
			all = append(all, mix(window[0]+mix(window[1]+mix(window[2]))))
		}
	}
	return all
}

// appendCharShingles packs three code points of 21 bits, which no two shingles share.
func appendCharShingles(all []uint64, folded []byte) []uint64 {
	const mask = 1<<(21*shingleLen) - 1
	all = slices.Grow(all, len(folded))
	packed := uint64(0)
	for n := 1; len(folded) > 0; n++ {
		r, size := utf8.DecodeRune(folded)
		packed, folded = (packed<<21|uint64(r))&mask, folded[size:]
		if n >= shingleLen {
			all = append(all, mix(packed))
		}
	}
	return all
}
