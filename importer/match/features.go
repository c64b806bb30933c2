package match

import (
	"math"
	"math/bits"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// roundingError is the share by which two quantities may differ although they are the same.
const roundingError = 0.02

// feature is something in a column in which two records can clearly differ.
type feature struct {
	column int
	part   part
}

type part int

const (
	wholeValue part = iota
	// oneNumber differs in "Phone 12" and "Phone 13", and in two years that follow each other.
	oneNumber
	// oneWord differs if each text has a word that the other record lacks, as "Ada Lee" and "Tom Lee" do.
	oneWord
)

// relation is how two records compare in a feature.
type relation int

const (
	missing relation = iota
	equal
	// similar values differ by a typing error, an abbreviation, an added word or a small amount.
	similar
	different
)

func featuresOf(columns []column) (all []feature) {
	for i, c := range columns {
		switch c.kind {
		case longitude: // which is compared with its latitude
		case text:
			all = append(all, feature{i, wholeValue}, feature{i, oneNumber}, feature{i, oneWord})
		case year:
			all = append(all, feature{i, wholeValue}, feature{i, oneNumber})
		default:
			all = append(all, feature{i, wholeValue})
		}
	}
	return all
}

// relate compares two records in one feature.
func (m *matcher) relate(a, b *record, f feature) relation {
	if !has(a.cells[f.column]) || !has(b.cells[f.column]) {
		return missing
	}
	x, y := m.numbers(a, b, f.column)
	switch m.columns[f.column].kind {
	case latitude:
		agreement, _ := m.agreement(a, b, f.column)
		return relationOf(kilometres(a, b, f.column) <= m.nearKm/4, agreement < 0)
	case year:
		return relationOf(x == y, f.part == oneNumber || math.Abs(x-y) > 1)
	case quantity:
		return relationOf(x == y, math.Abs(x-y) > roundingError*max(math.Abs(x), math.Abs(y)))
	}
	ofA, ofB := m.counterparts(a, b, f.column), m.counterparts(b, a, f.column)
	same := ofA.similar+ofA.lacked+ofB.similar+ofB.lacked == 0
	switch f.part {
	case oneNumber:
		return relationOf(same, !same && m.numberDiffers(a, b, f.column, min(ofA.lacked, ofB.lacked) <= 1))
	case oneWord:
		return relationOf(same, ofA.lacked > 0 && ofB.lacked > 0)
	}
	return relationOf(same, ofA.equal+ofA.similar+ofB.equal+ofB.similar == 0)
}

func relationOf(same, clearlyDifferent bool) relation {
	switch {
	case same:
		return equal
	case clearlyDifferent:
		return different
	}
	return similar
}

// wordCounts says how many words of a text another record has, has in a similar form, or lacks.
type wordCounts struct{ equal, similar, lacked int }

// counterparts looks for the words in a column of a. It searches all of b, because sources may swap columns.
func (m *matcher) counterparts(a, b *record, column int) (counts wordCounts) {
	words := m.vocabulary.words
	for _, t := range a.words {
		switch {
		case int(t.column) != column:
		case b.hasWord(t.id):
			counts.equal++
		case slices.ContainsFunc(b.words, func(u term) bool { return resembles(&words[t.id], &words[u.id], t.column == u.column) }):
			counts.similar++
		default:
			counts.lacked++
		}
	}
	return counts
}

// resembles is more lenient than alike, because another spelling such as Kochi for Cochin is no clear difference.
func resembles(v, w *word, sameColumn bool) bool {
	if alike(v, w, sameColumn) > 0 {
		return true
	}
	edits := min(max(utf8.RuneCountInString(v.text), utf8.RuneCountInString(w.text))/3, 3)
	return edits > 1 && !v.digits && !w.digits && bits.OnesCount64(v.letters^w.letters) <= 2*edits && withinEdits(v.text, w.text, edits)
}

func (r *record) hasWord(id uint32) bool {
	return slices.ContainsFunc(r.words, func(t term) bool { return t.id == id })
}

// numberDiffers says whether one text has a number where the other has another. Two numbers stand in the same
// place if they follow the same word, or if the rest of the texts fits. Values that are only a number are left to wholeValue.
func (m *matcher) numberDiffers(a, b *record, column int, restFits bool) bool {
	x, y := a.wordsIn(column), b.wordsIn(column)
	if len(x) < 2 || len(y) < 2 {
		return false
	}
	words := m.vocabulary.words
	for i, t := range x {
		if words[t.id].numberForm == "" || b.hasWord(t.id) {
			continue
		}
		for j, u := range y {
			samePlace := restFits || i > 0 && j > 0 && x[i-1].id == y[j-1].id
			if samePlace && rivalNumbers(&words[t.id], &words[u.id]) && !a.hasWord(u.id) {
				return true
			}
		}
	}
	return false
}

// wordsIn returns the words of one column, in their order.
func (r *record) wordsIn(column int) []term {
	start := 0
	for start < len(r.words) && int(r.words[start].column) < column {
		start++
	}
	end := start
	for end < len(r.words) && int(r.words[end].column) == column {
		end++
	}
	return r.words[start:end]
}

// rivalNumbers says whether two words are different numbers of one form.
func rivalNumbers(v, w *word) bool {
	return v.numberForm == w.numberForm && strings.TrimLeft(v.text, "0") != strings.TrimLeft(w.text, "0")
}

var (
	romanNumeral = regexp.MustCompile(`^x{0,2}(ix|iv|v?i{0,3})$`)
	shortNumber  = regexp.MustCompile(`\pN{1,3}`)
)

// formOfNumber puts a mark in the place of every three digits, so that "64gb" and "128gb" have one form,
// which a long article number has not. It is empty if the word has no number.
func formOfNumber(word string) string {
	switch {
	case strings.ContainsFunc(word, unicode.IsDigit):
		return shortNumber.ReplaceAllString(word, "#")
	case strings.Trim(word, "ivx") == "" && romanNumeral.MatchString(word):
		return "roman"
	}
	return ""
}
