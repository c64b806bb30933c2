package query

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/measure"
)

// UnpreferredWarnings returns a warning for each claim whose predicate prefers its source, but which that rule ignores
// because its value does not fit the type, or because another key signs the source's editions. For a source that is not
// preferred, it reads only descriptions.
func (r Reader) UnpreferredWarnings(claims ...*assertion.Assertion) (map[*assertion.Assertion][]v1.NameWarning, error) {
	var warnings map[*assertion.Assertion][]v1.NameWarning // most writes need none
	described := map[string]*assertion.Schema{}
	for _, a := range claims {
		description, known := described[a.Predicate]
		if !known {
			stored, err := r.View.Predicate(a.Predicate)
			if err != nil {
				return nil, err
			}
			if stored != nil {
				description = stored.Entry
			}
			described[a.Predicate] = description
		}

		position := slices.Index(description.Preferred(), a.NamedSource())
		if position < 0 || !r.Sees(a.Subject) {
			continue
		}
		why, err := r.whyUnpreferred(a, description)
		if err != nil {
			return nil, err
		}
		if why == "" {
			continue
		}

		if warnings == nil {
			warnings = map[*assertion.Assertion][]v1.NameWarning{}
		}
		name := description.Prefer[position]
		warnings[a] = []v1.NameWarning{{Field: v1.WarningSource, Name: name, Existing: []string{},
			Message: fmt.Sprintf("%.80q prefers the source %.80q, but not this claim, because %s", a.Predicate, name, why)}}
	}
	return warnings, nil
}

// whyUnpreferred says why a rule that prefers the source of a claim ignores it, and what to do. It is "" if the rule counts it.
func (r Reader) whyUnpreferred(a *assertion.Assertion, d *assertion.Schema) (string, error) {
	if !measure.NewReader(d).Fits(a.Object) {
		kind := string(d.Type)
		if d.Unit != "" {
			kind += " in " + d.Unit
		}
		return "its value is not of type " + kind + "; state a value that is, or other sources will answer", nil
	}

	speaks, err := r.speaksForSource(a)
	if err != nil || speaks {
		return "", err
	}
	return "another key signs that source's editions; give such writes a source of their own, and list both in prefer", nil
}

// RuleIgnoresSigner reports whether the predicate of a claim prefers its source, but another key signs that source's editions.
func (r Reader) RuleIgnoresSigner(a *assertion.Assertion) (bool, error) {
	described, err := r.View.Predicate(a.Predicate)
	if err != nil || described == nil || !slices.Contains(described.Entry.Preferred(), a.NamedSource()) {
		return false, err
	}

	speaks, err := r.speaksForSource(a)
	return !speaks, err
}

// speaksForSource reports whether a rule that prefers the source of a claim counts that claim.
func (r Reader) speaksForSource(a *assertion.Assertion) (bool, error) {
	editions, err := r.View.Speakers(a.NamedSource(), Forever)
	if err != nil {
		return false, err
	}
	edition := speakingFor(editions, []*assertion.Claim{{Assertion: *a}})
	if edition == nil || r.View.Keys().Signed(a, edition.Entry.AgentID) {
		return true, nil
	}

	stored, err := r.View.Get(a.ContentHash()) // the edition may have the very same claim
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return r.View.Keys().Signed(&stored.Assertion, edition.Entry.AgentID), nil
}
