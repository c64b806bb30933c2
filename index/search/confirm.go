package search

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

const (
	maxReasons   = 6
	excerptBytes = 240
)

// Reason says why a question was found.
type Reason struct {
	// Field is subject, alias, predicate, description, value, source, vector or meaning.
	Field string
	// Text is the stored text, or an excerpt, and Words are those of the query that it matched.
	Text  string
	Words []string
	// Similarity is the cosine of a vector, and Claim the claim that carries it, if one does.
	Similarity *float64
	Claim      *assertion.Hash
}

// Hit is a candidate that the store has confirmed.
type Hit struct {
	Reasons []Reason
	// Value is the one that matches best in a search by value; nil if the rest of the question matches
	// as well. Alone says that the hit stands for this value only, and MoreValues that others match
	// too but are no candidates.
	Value             *assertion.ObjectValue
	Alone, MoreValues bool
}

// Confirm reads a candidate from the view. It returns nil unless what is visible there
// matches the query and passes its filter.
func (r *Result) Confirm(c Candidate) (_ *Hit, err error) {
	f := r.divided[c.doc]
	if f == nil {
		f, err = r.readMatching(c.doc, c.Question)
		if err != nil {
			return nil, err
		}
	}
	if f == nil {
		return nil, nil
	}

	if c.value == nil && !slices.ContainsFunc(f.claims, r.query.selects) { // a ranked value has passed the filter
		if claims, err := r.selectedClaims(f); len(claims) == 0 {
			return nil, err
		}
	}
	var hit Hit
	if r.query.ByValue && len(r.matcher.words) > 0 {
		if err := r.matchedValue(c, f, &hit); err != nil {
			return nil, err
		}
	}
	if len(r.matcher.words) > 0 || HasDirection(r.query.Vector) {
		hit.Reasons, err = r.reasons(c, f, &hit)
		if err != nil {
			return nil, err
		}
		if len(hit.Reasons) == 0 {
			return nil, nil
		}
	}
	return &hit, nil
}

// WouldMatch reports whether a quarantined claim has a word of the query, and would pass its filter.
func (r *Result) WouldMatch(quarantined *assertion.Claim) bool {
	const mostBytes = 4096
	c, q := *quarantined, &r.query
	c.Review = assertion.ReviewApproved
	if !q.selects(&c) || !(assertion.Filter{Subject: q.Subject, SubjectPrefix: q.SubjectPrefix, Predicate: q.Predicate}).Match(&c) {
		return false
	}
	text := truncate(spell(c.Object), mostBytes)
	if !assertion.IsPassage(c.Predicate) {
		text += " " + strings.TrimPrefix(c.Subject, q.Scope) + " " + c.Predicate
	}
	terms := r.reader.termsOf(fieldText{fieldValue, text})
	return len(r.matcher.words) == 0 || slices.ContainsFunc(r.matcher.words, func(w *word) bool {
		return !w.stop && slices.Contains(terms, fieldValue.stems+bounded(stem(w.text)))
	})
}

func (r *Result) reasons(c Candidate, f *facts, hit *Hit) ([]Reason, error) {
	texts := f.texts
	if hit.Alone || r.divided[c.doc] != nil { // the other values are other hits
		texts = slices.DeleteFunc(slices.Clone(texts), func(t fieldText) bool { return t.field == fieldValue })
		if hit.Value != nil {
			texts = append(texts, fieldText{fieldValue, spell(*hit.Value)})
		}
	}
	reasons := r.matchedTexts(texts)
	switch n := r.neighbours[c.doc]; {
	case n == nil:
	case n.claim != nil:
		reasons = append(reasons, Reason{Field: "vector", Text: n.value, Similarity: &n.similarity, Claim: n.claim})
	default:
		holds, err := r.embeddingHolds(n, f)
		if err != nil {
			return nil, err
		}
		if holds {
			reasons = append(reasons, Reason{Field: "meaning", Text: excerpt(f.sentence(), nil), Similarity: &n.similarity})
		}
	}
	return reasons, nil
}

// embeddingHolds reports whether the embedding of a neighbour stands for what the view shows of its question. Expiry may
// change the older values in a sentence without renewing the document, so a thinned question keeps its embedding.
// If the search index is behind, the difference may also come from a retraction or an erasure, so it does not.
func (r *Result) embeddingHolds(n *neighbour, f *facts) (bool, error) {
	if n.embedded == hashOf(f.sentence()) {
		return true, nil
	}
	if r.behind {
		return false, nil
	}

	past, err := r.reader.view.Thinned(f.Subject, f.Predicate)
	return past != expiry.Past{}, err
}

// selectedClaims returns the visible claims on a question that pass the filter.
func (r *Result) selectedClaims(f *facts) (claims []*assertion.Claim, err error) {
	claims = slices.Clone(f.claims)
	if f.partial {
		filter := r.query.ofClaims()
		filter.Subject, filter.Predicate = f.Subject, f.Predicate
		claims, _, _, err = r.reader.view.Claims(filter, maxClaims, maxClaims)
	}
	return slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return !r.query.selects(c) }), err
}

// matchedTexts lists the texts that match, each only if it explains another word.
func (r *Result) matchedTexts(texts []fieldText) (reasons []Reason) {
	type match struct {
		fieldText
		words []*word
	}
	var matches []match
	for _, p := range texts {
		var words []*word
		for _, term := range r.reader.termsOf(p) {
			for _, use := range r.matcher.byTerm[term] {
				words = append(words, use.word)
			}
		}
		if len(words) > 0 {
			matches = append(matches, match{p, distinct(words)})
		}
	}
	slices.SortStableFunc(matches, func(a, b match) int {
		return cmp.Or(cmp.Compare(b.field.weight, a.field.weight), cmp.Compare(len(b.words), len(a.words)))
	})
	explained := map[*word]bool{}
	for _, m := range matches {
		if len(reasons) == maxReasons || !slices.ContainsFunc(m.words, func(w *word) bool { return !explained[w] }) {
			continue
		}
		var words []string
		for _, w := range r.matcher.words {
			if slices.Contains(m.words, w) {
				words, explained[w] = append(words, w.text), true
			}
		}
		words = distinct(words)
		reasons = append(reasons, Reason{Field: m.field.name, Text: excerpt(m.text, words), Words: words})
	}
	return reasons
}

// excerpt shortens a long text to the part around the first of some words.
func excerpt(text string, words []string) string {
	if len(text) <= excerptBytes {
		return text
	}
	if len(words) > 0 {
		// Lower case may shift the offset by a few bytes, which does not matter here.
		if at := strings.Index(unicode15.Lower(text), stem(words[0])); at > excerptBytes/2 && at < len(text) {
			return "…" + excerpt(strings.ToValidUTF8(text[at-excerptBytes/4:], ""), nil)
		}
	}
	return truncate(text, excerptBytes) + "…"
}
