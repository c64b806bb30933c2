package defense

import "unicode/utf8"

const (
	// sameRun is how often a letter may follow itself: 4 in a row is noise, except in a code.
	sameRun = 4
	// longestUnit and leastPeriodic bound the test for a word made of one short
	// unit ("asdasdasd"): units of up to 4 letters, words from 9, at least 3
	// units.
	longestUnit   = 4
	leastPeriodic = 9
	// acronymLetters is the longest word in upper case that is taken for an
	// acronym, which need not be spelt like a word.
	acronymLetters = 5
	// sequenceLetters is the length from which a word in upper case is taken for a
	// sequence of DNA or protein, or another code.
	sequenceLetters = 20
	// consonantsOnly is the length from which a word without a vowel is noise, and
	// consonantRun the run of consonants that is: German has 8 across the joint
	// of a compound ("Angstschweiß", spelt with s and ch), Czech words of five
	// letters have no vowel.
	consonantsOnly = 6
	consonantRun   = 9
	// judgedBytes is how much of a token is looked at; maxCode is the longest
	// token with digits that is taken for a code or digest.
	judgedBytes = 64
	maxCode     = 128
)

// word is what is known of a token.
type word struct {
	runes, cased, upper int
	// wide counts letters of scripts that write a syllable or a word in one.
	wide int
	// digits counts decimal digits.
	digits int
	// run is the longest run of one letter.
	run int
	// vowels and consonants in a row, for Latin and Cyrillic.
	vowels, consonants int
	// latin and cyrillic say that every letter is Latin, or that every one is Cyrillic:
	// the scripts for which vowels are known here.
	latin, cyrillic bool
	lower           [judgedBytes]byte
	n               int
	// hash identifies the token regardless of ASCII case.
	hash uint64
}

// readASCII is readUnicode for a token of ASCII letters and digits, at a fraction of
// the cost.
func (w *word) readASCII(token string) {
	*w = word{latin: true, hash: fnvOffset, runes: len(token), n: min(len(token), judgedBytes)}
	var last byte
	run, consonants := 0, 0
	for i := range len(token) {
		c := tokenByte[token[i]]
		if i < judgedBytes {
			w.lower[i] = c
		}
		w.hash = (w.hash ^ uint64(c)) * fnvPrime
		run++
		if c != last {
			run = 1
		}
		last = c
		if c != token[i] {
			w.upper++
		}
		if isLower(c) {
			w.run = max(w.run, run)
		} else {
			w.digits++
		}
		vowel := int(asciiVowels[c]) // a number, because a branch on it cannot be predicted
		w.vowels += vowel
		consonants = (consonants + 1) * (1 - vowel)
		w.consonants = max(w.consonants, consonants)
	}
	w.cased = w.runes - w.digits
	w.cyrillic = w.cased == 0
}

var asciiVowels = [256]uint8{'a': 1, 'e': 1, 'i': 1, 'o': 1, 'u': 1, 'y': 1}

// readUnicode makes w describe a token in any script.
func (w *word) readUnicode(token string) {
	*w = word{latin: true, cyrillic: true, hash: fnvOffset}
	var last rune
	run, consonants := 0, 0
	for _, r := range token {
		w.runes++
		r = w.read(r)
		c := charOf(r)
		w.hash = (w.hash ^ uint64(r)) * fnvPrime
		if r != last {
			last, run = r, 0
		}
		run++
		if run > w.run && !c.digit {
			w.run = run
		}
		if c.vowel {
			w.vowels++
			consonants = 0
		} else {
			consonants++
			w.consonants = max(w.consonants, consonants)
		}
	}
}

// read counts r and returns its lower case.
func (w *word) read(r rune) rune {
	if r < utf8.RuneSelf {
		c := lowerASCII(byte(r))
		switch {
		case '0' <= c && c <= '9':
			w.digits++
		case c != byte(r):
			w.upper++
			fallthrough
		default:
			w.cased++
			w.cyrillic = false
		}
		w.keep(c)
		return rune(c)
	}
	w.keep(0) // no pair with it is judged
	c := charOf(r)
	switch {
	case c.lower != r:
		w.upper++
		w.cased++
	case c.lowerCase:
		w.cased++
	case c.wide:
		w.wide++
	}
	w.latin = w.latin && c.latin
	w.cyrillic = w.cyrillic && c.cyrillic
	return c.lower
}

func (w *word) keep(c byte) {
	if w.n < len(w.lower) {
		w.lower[w.n] = c
		w.n++
	}
}

// noise reports whether the token is no word, name, number or code.
func (w *word) noise() bool {
	if w.digits > 0 { // a digest has runs by chance, but hardly one of half its length
		return w.runes > maxCode || w.run >= sameRun && 2*w.run > w.runes
	}
	if w.run >= sameRun || w.periodic() {
		return true
	}
	switch {
	case w.latin && w.upper == w.runes && (w.runes <= acronymLetters || w.runes >= sequenceLetters):
		return false
	case w.latin:
		return w.unpronounceable() || oddSpelling(w.lower[:w.n])
	case w.cyrillic:
		return w.unpronounceable()
	}
	return false
}

func (w *word) unpronounceable() bool {
	return w.runes >= consonantsOnly && (w.vowels == 0 || w.consonants >= consonantRun)
}

// periodic reports whether the word repeats a unit of a few letters.
func (w *word) periodic() bool {
	if w.n < leastPeriodic || w.n != w.runes || w.wide > 0 {
		return false
	}
unit:
	for p := 1; p <= min(longestUnit, w.n/3); p++ {
		for i := p; i < w.n; i++ {
			if w.lower[i] != w.lower[i-p] || w.lower[i] == 0 {
				continue unit
			}
		}
		return true
	}
	return false
}
