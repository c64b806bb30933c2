package search

import (
	"math"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Factors on the weight of a field.
const (
	verbatimBoost   = 2.0  // the query is a name, character for character
	queryBoost      = 1.9  // it is a whole name or value, but for case, accents and separators
	nameBoost       = 1.35 // some words in a row are
	editPenalty     = 0.75 // for each typing error
	relativePenalty = 0.8  // the word is derived from a stored one, or the reverse
	prefixPenalty   = 0.6  // the word is the beginning of a stored one

	stopWordImportance = 0.3
	fragmentImportance = 0.4 // a factor, as the others
)

// Bounds on the work for one query.
const (
	maxWords       = 64 // of a query that is no long message
	maxNameWords   = 6  // of a name inside a longer query
	maxCorrections = 8
)

// word is one word of a query, with the ways in which documents match it.
type word struct {
	text string
	stop bool
	// run is the token that the word is a gram of, in a script without spaces. A fragment is a
	// shorter gram, which finds the words that are shorter than a gram.
	run      string
	fragment bool
	// damping is the part of their weight that its matches lose, in a long message (long.go).
	damping  float64
	clauses  []clause
	docs     *roaring.Bitmap // of all clauses
	moreDocs int             // see countValues
}

// termMatch is a way in which a term stands for a word.
type termMatch struct {
	word   *word
	weight float64
}

type clause struct {
	docs   *roaring.Bitmap
	weight float64
}

// matcher finds the documents that match the words of one query.
type matcher struct {
	snapshot *Snapshot
	// scope is all that the reader may see. Nothing outside it bears on corrections or scores.
	scope  *roaring.Bitmap
	fields []*field
	words  []*word
	// byTerm says which words a term stands for.
	byTerm map[string][]termMatch
	// moreDocs counts the values that are ranked as documents, and tooLong says that words were left out.
	moreDocs int
	tooLong  bool
}

func newMatcher(s *Snapshot, text string, scope *roaring.Bitmap, fields []*field) *matcher {
	m := &matcher{snapshot: s, scope: scope, fields: fields, byTerm: map[string][]termMatch{}}
	text = strings.TrimSpace(text)
	if text == "" {
		return m
	}
	tokens, short := m.split(text)
	for _, w := range m.words {
		if !w.stop {
			m.matchStems(w, 1, w.text)
			m.matchForms(w)
			m.matchRelatives(w)
		}
	}
	if !short { // it is no name
		m.matchNames()
		m.correctWords()
		m.addFragments()
		return m
	}
	m.add(m.words, verbatimBoost, termSubject+text)
	if slices.Contains(fields, fieldPredicate) {
		m.add(m.words, verbatimBoost, termPredicate+text)
	}
	key := nameKey(tokens)
	whole := m.matchKey(m.words, queryBoost, key)
	m.matchNames()
	if !whole {
		m.correctWords()
		m.correctKey(key)
	}
	m.addFragments()
	return m
}

// split makes the words of the query. It returns its tokens, or false for a long message.
func (m *matcher) split(text string) (tokens []string, short bool) {
	if len(text) <= maxShortBytes {
		tokens = tokenize(text)
		m.words = m.wordsOf(text, tokens[:min(len(tokens), maxWords+1)])
		short = len(m.words) <= maxWords
	}
	if !short {
		m.chooseWords(text)
	} else if len(m.words) == 0 { // a name may be all punctuation
		m.words = []*word{{text: text, docs: roaring.New()}}
	}
	if !slices.ContainsFunc(m.words, significant) {
		for _, w := range m.words {
			w.stop = false
		}
	}
	return tokens, short
}

// wordsOf makes the words of a text. A compound is taken apart unless it is stored as it is.
func (m *matcher) wordsOf(text string, tokens []string) (words []*word) {
	shouting := text == unicode15.Upper(text)
	for _, token := range tokens {
		if n := scriptOfToken(token).gramSize(); n > 0 {
			for _, gram := range grams(token, n) {
				words = append(words, &word{text: gram, run: token, docs: roaring.New()})
			}
			continue
		}
		parts := compoundParts(token)
		if parts == nil || m.known(token) || !m.plausible(parts) {
			parts = []string{token}
		}
		for _, part := range parts {
			// Capitals mark a name (WHO, Will, vitamin A), unless one merely opens the sentence.
			name := !shouting && part != "I" && part != unicode15.Lower(part) &&
				(len(words) > 0 || len(part) > 1 && part == unicode15.Upper(part))
			words = append(words, &word{text: fold(part), stop: stopWords[fold(part)] && !name, docs: roaring.New()})
		}
	}
	return words
}

func significant(w *word) bool { return !w.stop }
func unmatched(w *word) bool   { return !w.stop && w.docs.IsEmpty() }

func (m *matcher) known(token string) bool {
	root := bounded(stem(fold(token)))
	return slices.ContainsFunc(m.fields, func(f *field) bool { return m.snapshot.with(f.stems + root).Intersects(m.scope) })
}

// plausible tells the parts of a compound from the shreds of a word in erratic case.
func (m *matcher) plausible(parts []string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return len(part) >= 3 && m.known(part) })
}

// add lets the documents with any of the terms match some words, and reports whether there are any.
func (m *matcher) add(words []*word, weight float64, terms ...string) bool {
	docs := m.snapshot.unite(postings(terms)) // the scope has no deleted ones
	docs.And(m.scope)
	if docs.IsEmpty() {
		return false
	}
	for _, w := range words {
		w.clauses = append(w.clauses, clause{docs, weight * (1 - w.damping)})
		w.docs.Or(docs)
	}
	for _, term := range terms {
		for _, w := range words {
			m.byTerm[term] = append(m.byTerm[term], termMatch{w, weight * (1 - w.damping)})
		}
	}
	return true
}

func (m *matcher) matchStems(w *word, factor float64, spellings ...string) {
	stems := make([]string, len(spellings))
	for i, spelling := range spellings {
		stems[i] = bounded(stem(spelling))
	}
	m.matchStemmed(w, factor, stems...)
}

func (m *matcher) matchStemmed(w *word, factor float64, stems ...string) {
	for i := 0; i < len(m.fields) && len(stems) > 0; i++ {
		m.add([]*word{w}, factor*m.fields[i].weight, prefixed(m.fields[i].stems, stems)...)
	}
}

// matchForms finds a word without its particles, or in an irregular form. A Korean word with an
// ending that is not listed stands for its longest beginning that is stored.
func (m *matcher) matchForms(w *word) {
	m.matchStemmed(w, relativePenalty, askedForms(w.text)...)
	if scriptOfToken(w.text) == hangul {
		for _, beginning := range beginnings(w.text) {
			if unmatched(w) {
				m.matchStemmed(w, prefixPenalty, beginning)
			}
		}
	}
}

// addFragments lets a sentence without spaces find the shortest words in it, such as 猫. It leaves a
// run alone that may well be one word, lest 上海 find 海上, and kana, which are no words by themselves.
func (m *matcher) addFragments() {
	var fragments []string
	for _, w := range m.words {
		n := scriptOfToken(w.run).gramSize()
		kana := strings.ContainsFunc(w.run, isKana)
		if n == 0 || w.run == w.text && !kana || !slices.ContainsFunc(m.words, func(o *word) bool { return o.run == w.run && unmatched(o) }) {
			continue
		}
		fragments = append(fragments, slices.DeleteFunc(grams(w.text, n-1), func(gram string) bool {
			return gram == w.text || strings.ContainsFunc(gram, isKana)
		})...)
	}
	for _, fragment := range distinct(fragments) {
		w := &word{text: fragment, fragment: true, docs: roaring.New()}
		m.words = append(m.words, w)
		m.matchStemmed(w, 1, bounded(fragment))
	}
}

// unmatchedIn returns the words that none of some documents match. Grams in a row are joined again.
func (m *matcher) unmatchedIn(docs *roaring.Bitmap) (words []string) {
	var last *word
	for _, w := range m.words {
		if w.stop || w.fragment || w.docs.Intersects(docs) {
			last = nil
			continue
		}
		if last != nil && w.run != "" && w.run == last.run && w.text != w.run {
			words[len(words)-1] += lastCharacter(w.text)
		} else {
			words = append(words, w.text)
		}
		last = w
	}
	for i, text := range words {
		if len(text) > maxWordBytes {
			words[i] = truncate(text, maxWordBytes) + "…"
		}
	}
	return distinct(words)
}

// matchRelatives lets "who owns" find the predicate owner. Other fields are left out, since
// Mill and Miller are different names.
func (m *matcher) matchRelatives(w *word) {
	stems := relatives(w.text)
	for _, f := range m.fields {
		if f == fieldPredicate || f == fieldPredicateAlias || f == fieldDescription {
			m.add([]*word{w}, relativePenalty*f.weight, prefixed(f.stems, stems)...)
		}
	}
}

func (m *matcher) matchKey(words []*word, factor float64, key string) (found bool) {
	for _, f := range m.fields {
		if f.keys != "" && m.add(words, factor*f.weight, f.keys+bounded(key)) {
			found = true
		}
	}
	return found
}

// matchNames looks for whole names and values among the words. A longer one counts a little more.
func (m *matcher) matchNames() {
	for first := range m.words {
		key := ""
		for n := 1; n <= maxNameWords && first+n <= len(m.words) && n < len(m.words); n++ {
			run := m.words[first : first+n]
			if w := run[n-1]; n > 1 && w.run != "" && w.run == run[n-2].run { // grams overlap
				key += lastCharacter(w.text)
			} else {
				key += w.text
			}
			if slices.ContainsFunc(run, significant) {
				m.matchKey(run, nameBoost+0.01*float64(n), key)
			}
		}
	}
}

// correctWords lets a word that matches nothing stand for the stored words nearest to it.
func (m *matcher) correctWords() {
	corrected := 0
	for _, w := range m.words {
		if !unmatched(w) || stopWords[w.text] || allowedEdits(w.text) == 0 || !alphabetic(w.text) || corrected == maxCorrections {
			continue
		}
		corrected++
		m.matchVocabulary(w, prefixPenalty, m.snapshot.expand(termVocabulary+w.text, nil, m.scope))
		// Among other words, nearly any three letters are one edit from something unrelated.
		for edits := 1; edits <= allowedEdits(w.text) && len(w.text) > 3 && (edits == 1 || unmatched(w)); edits++ {
			m.matchVocabulary(w, math.Pow(editPenalty, float64(edits)), m.snapshot.similar(w.text, edits, m.scope)(termVocabulary))
		}
	}
}

func (m *matcher) matchVocabulary(w *word, factor float64, terms []string) {
	for i, term := range terms {
		terms[i] = strings.TrimPrefix(term, termVocabulary)
	}
	m.matchStems(w, factor, terms...)
	for _, f := range m.fields {
		if f.keys != "" {
			m.add([]*word{w}, factor*nameBoost*f.weight, prefixed(f.keys, terms)...)
		}
	}
}

// correctKey takes the whole query for one misspelt name. That finds errors in codes, across
// separators, and those that happen to spell another word.
func (m *matcher) correctKey(key string) {
	if len(m.words) == 1 && m.known(key) {
		return
	}
	for edits := 1; edits <= allowedEdits(key) && (edits == 1 || slices.ContainsFunc(m.words, unmatched)); edits++ {
		similar := m.snapshot.similar(key, edits, m.scope)
		for _, f := range m.fields {
			if f.keys != "" && f != fieldValue {
				weight := queryBoost * math.Pow(editPenalty, float64(edits)) * f.weight
				m.add(m.words, weight, similar(f.keys)...)
			}
		}
	}
}

// matches returns the documents that match any word.
func (m *matcher) matches() *roaring.Bitmap {
	docs := roaring.New()
	for _, w := range m.words {
		docs.Or(w.docs)
	}
	return docs
}
