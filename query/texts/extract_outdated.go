package texts

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

// A reply changes only the claims of the agent's key. Those of other keys that it would have changed are listed, so that
// the client can ask whether one of the keys is its own agent's (writecheck.FindLostKey) before it stores anything.

// noteOutdatedBy lists the claims of other keys that an item, which is said in c, would withdraw or join.
func (x *extraction) noteOutdatedBy(h *history, item prose.Item, c *datedClaim) {
	if c.previous() {
		return
	}

	x.noteOutdated(h, func(old *datedClaim) bool {
		sameValue := h.among(item.Values, old)
		switch {
		case !c.mayOutdate(old) || old.compare(c) > 0 || !old.HoldsAt(c.at):
			return false
		case old.Denies:
			return item.Action == prose.Update && sameValue && !item.Denies
		case sameValue && !item.Denies:
			return false
		case item.Action == prose.Also:
			return !h.many && !item.Denies && !c.assistant
		default:
			return item.Action == prose.Update && (item.Replaces == nil || h.among(item.Replaces, old))
		}
	})
}

// noteOutdated lists the standing claims of other keys' memories that a test selects.
func (x *extraction) noteOutdated(h *history, selects func(*datedClaim) bool) {
	for _, old := range h.claims {
		ofOtherMemory := old.by != x.agent && extracted.ByMemory(&old.Assertion)
		hasRoom := len(x.out.Outdated) < v1.MaxBatchClaims
		if ofOtherMemory && hasRoom && old.standing() && selects(old) && !slices.Contains(x.out.Outdated, old.Hash) {
			x.out.Outdated = append(x.out.Outdated, old.Hash)
		}
	}
}
