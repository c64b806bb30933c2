package texts

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

// FollowStatus returns the unsigned supersessions that a status needs for one page of its source's claims.
// When texts are retracted, what they had updated comes back as if they were forgotten, and when they are
// reinstated it goes again. The answer is the same before and after the status is stored.
func FollowStatus(r query.Reader, status *assertion.SourceStatus, cursor string) (changes []*assertion.Supersession, next string, _ error) {
	name, err := r.View.TextName(status.Source)
	if err != nil {
		return nil, "", err
	}
	claims, next, err := r.View.Page(query.OnSource(status.Source), cursor, v1.MaxLimit)
	if err != nil || len(claims) == 0 || name == "" && textOf(claims[0]) == "" { // the source of an import may be vast
		return nil, "", err
	}
	seen, changed := map[assertion.Question]bool{}, map[assertion.Hash]bool{}
	for _, claim := range claims {
		q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if seen[q] || assertion.IsPassage(q.Predicate) || textOf(claim) == "" {
			continue
		}
		seen[q] = true
		h, err := readHistory(r, claim.Signatures[0].AgentID, q)
		if err != nil {
			return nil, "", err
		}
		more, err := h.followStatus(r, status)
		if err != nil {
			return nil, "", err
		}
		for _, s := range more {
			if !changed[s.Superseded] { // a question may have several names
				changes, changed[s.Superseded] = append(changes, s), true
			}
		}
	}
	return changes, next, nil
}

func (h *history) followStatus(r query.Reader, status *assertion.SourceStatus) (changes []*assertion.Supersession, _ error) {
	for _, c := range h.claims {
		if c.RestsOn(status.Source) {
			if err := c.assume(r, status); err != nil {
				return nil, err
			}
		}
	}
	for _, c := range h.claims {
		if c.gone {
			continue
		}
		switch w, err := h.withdrawalOf(r, c); {
		case err != nil:
			return nil, err
		case c.Superseded && h.onlyBecause(w, c, func(u *datedClaim) bool { return u.extracted && u.retracted }):
			changes = append(changes, &assertion.Supersession{Superseded: c.Hash, Type: assertion.Restores, Reason: prose.UpdateUndone})
		case !c.Superseded && w.by != nil && (w.undone || c.SourceRetracted && !c.previous()): // an update meanwhile has passed it over
			changes = append(changes, &assertion.Supersession{Superseded: c.Hash, Type: assertion.Replaces, By: w.by, Reason: prose.UpdateRedone})
		}
	}
	return changes, nil
}

// assume gives a claim the state that it has with a status. Its text can be retracted by hash and by name.
func (c *datedClaim) assume(r query.Reader, status *assertion.SourceStatus) error {
	others := slices.DeleteFunc([]assertion.Hash{c.SourceHash, c.NamedSource()}, func(h assertion.Hash) bool { return h == status.Source })
	otherwise, err := anyRetracted(r, others...)
	if err != nil {
		return err
	}
	c.retracted = status.Retracted || otherwise
	c.gone = c.retracted
	return c.date(r)
}
