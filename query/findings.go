package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// Findings are what the content defence found in the claims behind an answer, by
// value.
type Findings map[assertion.Hash][]assertion.Finding

// Findings reads them for an answer: from its claims if it was scanned, else
// from the index.
func (r Reader) Findings(a Ask, in *QuestionInput) (Findings, error) {
	claims := in.Stated
	if len(in.flagged) > 0 {
		claims = slices.Concat(claims, in.flagged)
	}
	if in.Source == lens.FromAggregates {
		subject, predicate := in.Subject, a.Filter.Predicate
		if in.Tally != nil && in.Tally.Subject != "" { // the claims may be under other names than those that were asked for
			subject, predicate = in.Tally.Subject, in.Tally.Predicate
		}
		var err error
		if claims, err = r.View.ClaimsWithFindings(subject, predicate); err != nil {
			return nil, err
		}
	}
	counted := map[assertion.Hash]assertion.Hash{} // a value that another one is counted as
	for _, j := range in.Joined {
		for _, v := range j.Values {
			counted[v.Key()] = j.Object.Key()
		}
	}
	var all Findings
	for _, c := range claims {
		if len(c.Findings) == 0 {
			continue
		}
		key := c.Object.Key()
		if as, joined := counted[key]; joined {
			key = as
		}
		if all == nil {
			all = Findings{}
		}
		all[key] = WithFindings(all[key], c.Findings)
	}
	return all, nil
}

// Of is what was found in claims for a value.
func (f Findings) Of(object assertion.ObjectValue) []assertion.Finding {
	if f == nil {
		return nil
	}
	return f[object.Key()]
}

// mark adds the findings to the values of a resolution.
func (f Findings) mark(r *v1.Resolution) {
	if r.Winner != nil {
		r.Winner.Findings = f.Of(r.Winner.Object)
	}
	for i := range r.RunnersUp {
		r.RunnersUp[i].Findings = f.Of(r.RunnersUp[i].Object)
	}
}

// WithFindings adds the findings that are not there yet.
func WithFindings(all, more []assertion.Finding) []assertion.Finding {
	for _, f := range more {
		if !slices.Contains(all, f) {
			all = append(all, f)
		}
	}
	return all
}
