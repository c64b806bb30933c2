package effects

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// Question is what the answer to one question has ever depended on. Where Changes goes from an entry to its
// questions, which may be millions, a Question tests entries against itself, and reads nothing.
type Question struct {
	// Subjects and Predicates are the names that it has had.
	Subjects, Predicates map[string]bool
	// values are spelling.Loose keys, since an alias holds for the other spellings of its names too.
	values          map[string]bool
	claims, sources map[assertion.Hash]bool
}

// NewQuestion returns a Question with one pair of names and no claims.
func NewQuestion(subject, predicate string) *Question {
	return &Question{
		Subjects: map[string]bool{subject: true}, Predicates: map[string]bool{predicate: true},
		values: map[string]bool{}, claims: map[assertion.Hash]bool{}, sources: map[assertion.Hash]bool{},
	}
}

// Names counts the names and values of the question. If Follow has raised it, earlier entries have to be tested again.
func (q *Question) Names() int { return len(q.Subjects) + len(q.Predicates) + len(q.values) }

// AddClaim adds a claim under one pair of its names.
func (q *Question) AddClaim(c *assertion.Claim) {
	q.claims[c.Hash] = true
	for _, original := range c.DerivedFrom { // an erased one keeps its copies one voice
		q.claims[original] = true
	}

	q.sources[c.SourceHash], q.sources[c.NamedSource()] = true, true
	q.addValue(c.Object)
}

func (q *Question) addValue(v assertion.ObjectValue) {
	reference, _ := v.Reference()
	text, _ := v.Text()
	if name := cmp.Or(reference, text); name != "" {
		q.values[spelling.Loose(name)] = true
	}
}

// Follow reports whether an entry other than a claim may have changed the answer, and adds the names and values
// that the entry brings to the question.
func (q *Question) Follow(entry assertion.Entry) bool {
	switch e := entry.(type) {
	case *assertion.Cosignature:
		return q.claims[e.Hash]
	case *assertion.Supersession:
		return q.claims[e.Superseded]
	case *assertion.QuarantineReview:
		return q.claims[e.Claim]
	case *assertion.Vote:
		return q.claims[e.AssertionHash]
	case *assertion.Tombstone:
		if standIn := e.StandIn(); standIn != nil {
			return q.Follow(standIn)
		}
		return q.claims[e.Hash]
	case *assertion.SourceStatus:
		return q.sources[e.Source]
	case *assertion.ImportStep:
		listed := func(h assertion.Hash) bool { return q.claims[h] }
		return q.sources[e.Source] && (!OnlyLists(e) || slices.ContainsFunc(e.Hashes, listed))
	case *assertion.Settlement:
		return q.followDecision(e)
	case *assertion.Schema:
		return join(q.Predicates, e.Names()...)
	case *assertion.Alias:
		ofValue := len(q.values) > 0 && join(q.values, spelling.Loose(e.Name), spelling.Loose(e.Canonical))
		ofSubject := e.Predicate == "" && join(q.Subjects, e.Name, e.Canonical)
		return ofValue || ofSubject
	}
	return true
}

func (q *Question) followDecision(s *assertion.Settlement) bool {
	if !q.Subjects[s.Subject] || !q.Predicates[s.Predicate] {
		return false
	}

	for _, decided := range s.Named() { // a decided value needs no claim
		q.addValue(decided.Value)
	}
	return true
}

// join adds all of some names to a set that has one of them, and reports whether it had.
func join(set map[string]bool, names ...string) bool {
	if !slices.ContainsFunc(names, func(name string) bool { return set[name] }) {
		return false
	}

	for _, name := range names {
		set[name] = true
	}
	return true
}
