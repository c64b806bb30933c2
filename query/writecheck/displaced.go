package writecheck

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// Displaced returns the values that a complete correction is about to replace although they are not among its targets.
// It is for predicates with many values. For the others it returns nothing, since query.Reader.Replaced names them.
func Displaced(r query.Reader, correction *assertion.Correction) (displaced []v1.OwnClaim, _ error) {
	a := correction.Claim
	j := judge{r: r, write: Write{Index: r.Index() + 1, Lines: []Line{{a, a.ContentHash(), v1.StatusCreated}}}}
	c, err := j.claimOf(0)
	if err != nil {
		return nil, err
	}
	if !c.complete || !j.judges(a) || whyHidden(c) != nil {
		return nil, nil
	}

	s := newStatement(c, c.agents, r.At)
	s.position = assertion.EndOf(r.Index())
	s.withdrawn = true // to learn what the source says without it
	h, err := readHistory(r, []*statement{s}, nil, false)
	if err != nil {
		return nil, err
	}
	if !h.many {
		return nil, nil
	}

	relevant, _ := h.relevantTo(s)
	said, err := h.said(r, s, relevant)
	if err != nil {
		return nil, err
	}
	said = slices.DeleteFunc(said, func(v voice) bool {
		named := slices.ContainsFunc(correction.Supersessions, func(target *assertion.Supersession) bool { return target.Superseded == v.Hash })
		stays := v.qualifiers.Denies || s.dateOf(v.claim) > c.Timestamp || s.isInList(v.claim) || h.meaningOf(v.claim) == h.meaningOf(c)
		return named || stays || !slices.Contains(s.agents, v.agent)
	})

	for _, old := range standingClaims(said) {
		displaced = append(displaced, v1.OwnClaim{Hash: old.Hash, Object: old.Object, Timestamp: old.Timestamp})
	}
	return displaced, nil
}
