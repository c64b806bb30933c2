package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// relapsedSources returns the sources that challenge a decided value if they contradict it now, even as they did
// then. Each has agreed with it since the decision, in a claim that is visible or that only a later edition has
// withdrawn. Package expiry keeps such a claim.
//
// A source that was on both sides then, and still is, has only repeated itself. Its list may have both values,
// or its signing keys may disagree.
func (r Reader) relapsedSources(q presentQuestion, then *earlierState, now lens.Sides, v decidedValue) (map[assertion.Hash]bool, error) {
	decided := v.by.Commit.Position
	agrees, relapsed := q.Agreement(v.DecidedValue), map[assertion.Hash]bool{}
	isAgreement := func(c *assertion.Claim) bool {
		return len(then.rivals[c.NamedSource()]) > 0 && !c.Ownerless() && hasHeld(c, q.At) && agrees(c)
	}
	for _, c := range q.Stated {
		if c.Commit.Compare(decided) > 0 && isAgreement(c) {
			relapsed[c.NamedSource()] = true
		}
	}

	for source, edition := range q.Rules.Editions {
		if relapsed[source] || len(then.rivals[source]) == 0 || edition.Commit.Compare(decided) <= 0 {
			continue
		}
		// An edition may bring back a claim from before the decision. That is news unless the source agreed then.
		_, supported := then.weights[source]
		found, err := r.wasInEdition(q, source, decided, func(c *assertion.Claim) bool {
			return (!supported || c.Commit.Compare(decided) > 0) && isAgreement(c)
		})
		if err != nil {
			return nil, err
		}
		relapsed[source] = found
	}
	if len(relapsed) == 0 {
		return nil, nil
	}

	for testimony := range now.For {
		source := testimony.Claim.NamedSource()
		if _, supported := then.weights[source]; supported {
			delete(relapsed, source)
		}
	}
	return relapsed, nil
}

// wasInEdition reports whether a source has a wanted claim that an edition has withdrawn after a position in the log.
func (r Reader) wasInEdition(q presentQuestion, source assertion.Hash, after assertion.Position, wanted func(*assertion.Claim) bool) (bool, error) {
	var withdrawn []*assertion.Claim
	for _, subject := range q.names {
		for _, predicate := range assertion.PredicateNames(q.Predicate, q.Rules.Description) {
			f := assertion.Filter{Subject: subject, Predicate: predicate, Source: &source, AsOf: q.ask.Filter.AsOf, Superseded: true}
			_, err := r.View.Walk(f, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
				if c.Superseded && wanted(c) {
					withdrawn = append(withdrawn, c)
				}
				return true
			})
			if err != nil {
				return false, err
			}
		}
	}

	for _, c := range withdrawn {
		found, err := r.leftWithEdition(c, after)
		if found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// leftWithEdition reports whether a claim was last withdrawn by an edition after a position. A retraction or an undo
// says that the claim was a mistake, while an edition only says that it holds no longer.
func (r Reader) leftWithEdition(c *assertion.Claim, after assertion.Position) (bool, error) {
	supersessions, err := r.View.Supersessions(c.Hash)
	if err != nil {
		return false, err
	}

	for _, s := range slices.Backward(supersessions) {
		if s.Commit.Compare(after) <= 0 {
			break
		}
		if !s.Entry.Type.Hides() {
			continue
		}

		entry, err := r.View.EntryAt(s.Commit.Position)
		step, isStep := entry.(*assertion.ImportStep)
		return isStep && step.Action == assertion.ImportEdition, err
	}
	return false, nil
}

// hasHeld reports whether a claim's period has begun by a time, and had not already ended at the claim's own date.
func hasHeld(c *assertion.Claim, by uint64) bool {
	q := c.Qualifiers()
	return (q.From == nil || *q.From <= int64(by)) && (q.Until == nil || *q.Until > int64(c.Timestamp))
}
