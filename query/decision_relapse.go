package query

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// relapsedSources returns the sources that challenge a decided value if they contradict it now, even as they did
// then. Each has a visible claim that agrees and was stored after the decision. Package expiry keeps such a claim,
// but an edition retracts it.
//
// A source that was on both sides then, and still is, has only repeated itself. Its list may have both values,
// or its signing keys may disagree.
func (then *earlierState) relapsedSources(in *lens.Input, now lens.Sides, v assertion.DecidedValue, decided assertion.Position) map[assertion.Hash]bool {
	agrees, relapsed := in.Agreement(v), map[assertion.Hash]bool{}
	for _, c := range in.Stated {
		if c.Commit.Compare(decided) <= 0 || len(then.rivals[c.NamedSource()]) == 0 {
			continue
		}
		if !c.Ownerless() && hasHeld(c, in.At) && agrees(c) {
			relapsed[c.NamedSource()] = true
		}
	}
	if len(relapsed) == 0 {
		return nil
	}

	for testimony := range now.For {
		source := testimony.Claim.NamedSource()
		if _, supported := then.weights[source]; supported {
			delete(relapsed, source)
		}
	}
	return relapsed
}

// hasHeld reports whether a claim's period has begun by a time, and had not already ended at the claim's own date.
func hasHeld(c *assertion.Claim, by uint64) bool {
	q := c.Qualifiers()
	return (q.From == nil || *q.From <= int64(by)) && (q.Until == nil || *q.Until > int64(c.Timestamp))
}
