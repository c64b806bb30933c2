package texts

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// After the notes "CI is green" and "CI is red", the first one may be sent again because it is true again. It then gets
// a new passage under the same subject, which a model has yet to read.

// metaAnew, in source_metadata, counts how often a note was said anew. It tells apart the passages of one second.
const metaAnew = "anew"

// sayAnew reports whether a stored passage is said anew, and gives the draft the count that goes with that.
func (d *textDraft) sayAnew(stored *assertion.Claim) (anew bool, err error) {
	if d.undatedNote {
		anew, err = d.updatedByItsSource(stored)
	}
	count, _ := metadataField(stored, metaAnew).(float64)
	if anew {
		count++
	}
	if count > 0 {
		d.metadata[metaAnew] = count
	}
	return anew, err
}

// updatedByItsSource reports whether a claim from a passage was replaced, and a later text of the same name says something else.
func (d *textDraft) updatedByItsSource(passage *assertion.Claim) (bool, error) {
	drawn, err := d.View.Derived(passage.Hash, query.ShortScan)
	if err != nil {
		return false, err
	}
	updated := false
	for _, claim := range drawn {
		if !claim.Superseded || !d.Sees(claim.Subject) || !claim.Owner(d.req.AgentID) {
			continue
		}
		h, err := readHistory(d.Reader, d.req.AgentID, assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate})
		if err != nil {
			return false, err
		}
		at := slices.IndexFunc(h.claims, func(c *datedClaim) bool { return c.Hash == claim.Hash })
		if at < 0 {
			continue
		}
		old := h.claims[at]
		if forgotten, err := h.forgotten(d.Reader, old); forgotten || err != nil { // a new reading would bring it back
			return false, err
		}
		updated = updated || slices.ContainsFunc(h.claims, func(c *datedClaim) bool {
			differs := c.Denies != old.Denies || !h.among([]assertion.ObjectValue{old.Object}, c)
			return differs && c.extracted && !c.gone && c.by == old.by && c.compare(old) > 0 && c.TextName() == old.TextName()
		})
	}
	return updated, nil
}
