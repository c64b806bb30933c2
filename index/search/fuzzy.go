package search

import (
	"slices"
	"sync"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/vellum/levenshtein"

	"github.com/stemedb/stemedb/index/search/segments"
)

// maxExpansions bounds the terms that one misspelt or unfinished word stands for.
const maxExpansions = 50

// expand returns the first terms with a prefix that an automaton accepts (nil accepts all)
// and that occur in scope.
func (s *Snapshot) expand(prefix string, accept segments.Automaton, scope *roaring.Bitmap) (terms []string) {
	for i := range s.parts {
		p, enough := &s.parts[i], len(terms)+maxExpansions
		for term, having := range p.Terms(prefix, prefix+afterText, accept) {
			docs := roaring.New()
			having.AddTo(docs)
			if s.toQuestions(roaring.AddOffset(docs, p.base)).Intersects(scope) {
				terms = append(terms, string(term))
			}
			if len(terms) == enough {
				break
			}
		}
	}
	slices.Sort(terms)
	terms = slices.Compact(terms)
	return terms[:min(len(terms), maxExpansions)]
}

// automata build the recognisers of one and of two edits. A transposition is one edit.
var automata = [...]func() (*levenshtein.LevenshteinAutomatonBuilder, error){1: automatonBuilder(1), 2: automatonBuilder(2)}

func automatonBuilder(edits uint8) func() (*levenshtein.LevenshteinAutomatonBuilder, error) {
	return sync.OnceValues(func() (*levenshtein.LevenshteinAutomatonBuilder, error) {
		return levenshtein.NewLevenshteinAutomatonBuilder(edits, true)
	})
}

// similar returns a lookup of the terms of a kind within so many edits of a text. With two
// edits the first letter has to be right, which spares most of the dictionary.
func (s *Snapshot) similar(text string, edits int, scope *roaring.Bitmap) func(kind string) []string {
	fixed := string([]rune(text)[:edits-1])
	var automaton *levenshtein.DFA
	builder, err := automata[edits]()
	if err == nil {
		automaton, err = builder.BuildDfa(text[len(fixed):], uint8(edits))
	}
	if err != nil { // too many states: the text goes uncorrected
		return func(string) []string { return nil }
	}
	return func(kind string) []string {
		return s.expand(kind+fixed, afterPrefix{kind + fixed, automaton}, scope)
	}
}

// afterPrefix accepts a prefix followed by what an automaton accepts. A negative state
// counts the bytes of the prefix that are still to come.
type afterPrefix struct {
	prefix string
	rest   *levenshtein.DFA
}

func (a afterPrefix) Start() int              { return -len(a.prefix) }
func (a afterPrefix) IsMatch(state int) bool  { return state >= 0 && a.rest.IsMatch(state) }
func (a afterPrefix) CanMatch(state int) bool { return state < 0 || a.rest.CanMatch(state) }

func (a afterPrefix) Accept(state int, b byte) int {
	switch {
	case state >= 0:
		return a.rest.Accept(state, b)
	case b != a.prefix[len(a.prefix)+state]:
		return int(levenshtein.SinkState)
	case state == -1:
		return a.rest.Start()
	}
	return state + 1
}
