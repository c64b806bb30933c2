package query

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// UnpreferredWarnings returns a warning for each claim whose predicate prefers its source, but which that rule ignores
// because another key signs the source's editions. For a source that is not preferred, it reads only descriptions.
func (r Reader) UnpreferredWarnings(claims ...*assertion.Assertion) (map[*assertion.Assertion][]v1.NameWarning, error) {
	if !r.View.HasEditions() {
		return nil, nil
	}

	warnings, described := map[*assertion.Assertion][]v1.NameWarning{}, map[string]*assertion.Predicate{}
	for _, a := range claims {
		description, known := described[a.Predicate]
		if !known {
			var err error
			_, description, err = r.PredicateNames(a.Predicate)
			if err != nil {
				return nil, err
			}
			described[a.Predicate] = description
		}

		position := slices.Index(description.Preferred(), a.NamedSource())
		if position < 0 || !r.Sees(a.Subject) {
			continue
		}
		speaks, err := r.speaksForSource(a)
		if err != nil {
			return nil, err
		}
		if speaks {
			continue
		}

		name := description.Prefer[position]
		warnings[a] = []v1.NameWarning{{Field: v1.WarningSource, Name: name, Existing: []string{},
			Message: fmt.Sprintf("%.80q prefers the source %.80q, but not this claim, because another key signs that source's editions; "+
				"give such writes a source of their own, and list both in prefer", a.Predicate, name)}}
	}
	return warnings, nil
}

// speaksForSource reports whether a rule that prefers the source of a claim counts that claim.
func (r Reader) speaksForSource(a *assertion.Assertion) (bool, error) {
	editions, err := r.View.Speakers(a.NamedSource(), Forever)
	if err != nil {
		return false, err
	}
	edition := speakingFor(editions, []*assertion.Claim{{Assertion: *a}})
	if edition == nil || r.hasVoice(a, edition.Entry.AgentID) {
		return true, nil
	}

	stored, err := r.View.Get(a.ContentHash()) // the edition may have the very same claim
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return r.hasVoice(&stored.Assertion, edition.Entry.AgentID), nil
}

// hasVoice reports whether a key has signed a claim, or one of its predecessors or successors has.
func (r Reader) hasVoice(a *assertion.Assertion, key assertion.AgentID) bool {
	keys := r.View.Keys()
	return slices.ContainsFunc(a.Signatures, func(s assertion.Signature) bool { return keys.Voice(s.AgentID) == keys.Voice(key) })
}
