package search

import (
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Alike tells from the index alone which candidates may repeat one of them, so that the others need not be read.
// It is valid while its snapshot is open.
type Alike struct {
	snapshot   *Snapshot
	candidates []Candidate
	docs       *roaring.Bitmap
	// holders has the documents of the candidates under each term that was looked up.
	holders map[string]*roaring.Bitmap
	words   knownWords
}

// Alike compares some candidates that a search of this snapshot has found.
func (s *Snapshot) Alike(candidates []Candidate) *Alike {
	docs := roaring.New()
	for _, c := range candidates {
		docs.Add(c.doc)
	}
	return &Alike{snapshot: s, candidates: candidates, docs: docs, holders: map[string]*roaring.Bitmap{}, words: knownWords{}}
}

// WithValue takes a value of the candidate at a rank, and returns the ranks of all that may have the same one,
// whatever its case and punctuation.
func (a *Alike) WithValue(rank int, value string) ([]int, error) {
	return a.withTerms(rank, []string{fieldValue.keys + bounded(nameKey(tokenize(value)))})
}

// WithWords takes some words from a value of the candidate at a rank, and returns the ranks of all that may have
// each of them.
func (a *Alike) WithWords(rank int, words string) ([]int, error) {
	terms := fieldText{fieldValue, unicode15.Lower(words)}.appendTerms(nil, a.words)
	return a.withTerms(rank, slices.DeleteFunc(terms, func(term string) bool { return !strings.HasPrefix(term, fieldValue.stems) }))
}

// withTerms ignores a term that the candidate itself does not have, as when its value was too long to be indexed whole.
func (a *Alike) withTerms(rank int, terms []string) (ranks []int, err error) {
	docs := a.docs
	err = a.snapshot.read(func() error {
		for _, term := range terms {
			if a.holders[term] == nil {
				a.holders[term] = roaring.And(a.snapshot.with(term), a.docs)
			}
			if a.holders[term].Contains(a.candidates[rank].doc) {
				docs = roaring.And(docs, a.holders[term])
			}
			if docs.GetCardinality() == 1 {
				break
			}
		}
		return nil
	})
	first, last := docs.Minimum(), docs.Maximum()
	for i := range a.candidates {
		if doc := a.candidates[i].doc; first <= doc && doc <= last && docs.Contains(doc) {
			ranks = append(ranks, i)
		}
	}
	return ranks, err
}
