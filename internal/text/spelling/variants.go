package spelling

import (
	"bytes"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxSeeks bounds the cost of Variants, whatever names are stored.
const maxSeeks = 200

// Seek returns the first stored name that is not less than from, or nil if there is none.
// The result has to stay valid only until the next call.
type Seek func(from []byte) []byte

// Variants returns up to limit other stored names with the same Loose key, sorted.
//
// It treats the sorted names as a trie and descends only where a spelling could continue.
// That takes a few forward seeks, and no index of keys that writes would have to maintain.
func Variants(name string, limit int, seek Seek) []string {
	w := walk{name: name, key: Loose(name), limit: limit, seek: seek}
	if w.key != "" {
		w.descend(make([]byte, 0, 2*len(name)), w.key)
	}
	return w.found
}

type walk struct {
	name, key string
	limit     int
	seek      Seek

	current []byte // the result of the last seek
	seeks   int
	done    bool
	found   []string
}

// descend visits the names that consist of prefix and a spelling of rest.
func (w *walk) descend(prefix []byte, rest string) {
	if rest == "" && bytes.Equal(w.current, prefix) && string(prefix) != w.name && Loose(string(prefix)) == w.key {
		w.found = append(w.found, string(prefix))
		w.done = len(w.found) == w.limit
	}
	rest = strings.TrimPrefix(rest, " ")
	next, size := utf8.DecodeRuneInString(rest)
	if rest == "" {
		next = ' '
	}
	for _, r := range continuations(next) {
		longer, left := utf8.AppendRune(prefix, r), rest
		switch {
		case isDigit(r): // a number has one spelling, so it takes one step
			left = strings.TrimLeftFunc(rest, isDigit)
			longer = append(longer, rest[1:len(rest)-len(left)]...)
		case !strings.ContainsRune(separators, r):
			left = rest[size:]
		}
		if w.reach(longer) {
			w.descend(longer, left)
		}
		if w.done || !bytes.HasPrefix(w.current, prefix) {
			return
		}
	}
}

// reach reports whether a stored name has the prefix. Prefixes come in ascending order.
func (w *walk) reach(prefix []byte) bool {
	if !w.done && bytes.Compare(w.current, prefix) < 0 {
		w.current = w.seek(prefix)
		w.seeks++
		w.done = w.current == nil || w.seeks > maxSeeks
	}
	return !w.done && bytes.HasPrefix(w.current, prefix)
}

// continuations returns, sorted, the separators and every form of a letter.
func continuations(letter rune) []rune {
	if letter < latinEnd {
		return latinContinuations[letter]
	}
	return withCases(letter, nil)
}

var latinContinuations = func() (table [latinEnd][]rune) {
	for r := range rune(latinEnd) {
		if letter := base(r); letter < latinEnd {
			table[letter] = append(table[letter], r)
		}
	}
	for letter, forms := range table {
		table[letter] = withCases(rune(letter), forms)
	}
	return table
}()

// withCases adds the separators and the cases of a letter to forms, and sorts them.
func withCases(letter rune, forms []rune) []rune {
	forms = append(append(forms, letter), []rune(separators)...)
	for r := unicode.SimpleFold(letter); r != letter; r = unicode.SimpleFold(r) {
		if lower(r) == lower(letter) { // Go's tables may pair letters that Unicode 15.0 does not
			forms = append(forms, r)
		}
	}
	slices.Sort(forms)
	return slices.Compact(forms)
}
