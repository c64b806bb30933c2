package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// renew dates the current statements by the latest editions of their sources, as if each source had
// repeated its claims in that edition. Values that were replaced before keep their dates. Both
// lists stay sorted, newest first.
func (in *Input) renew(timely, current []statement) (withRepeats []statement) {
	renewed := false
	for i := range current {
		s := &current[i]
		edition := in.Rules.Editions[s.claim.SourceHash]
		if !assertion.Renews(edition, s.claim) || s.agent != s.claim.Keys.Voice(edition.Entry.AgentID) {
			continue
		}
		if s.claim, renewed = assertion.Renewed(edition, s.claim), true; in.changes() { // which needs to know since when a value is given
			timely = append(timely, *s)
		}
	}
	if renewed {
		newestFirst := func(a, b statement) int { return assertion.NewestFirst(a.claim, b.claim) }
		slices.SortStableFunc(current, newestFirst)
		slices.SortStableFunc(timely, newestFirst)
	}
	return timely
}
