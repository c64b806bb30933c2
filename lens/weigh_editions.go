package lens

import (
	"iter"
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
		repeated := repetition(in.Rules.Editions[s.claim.SourceHash], s.claim, s.agent)
		if repeated == nil {
			continue
		}
		if s.claim, renewed = repeated, true; in.changes() { // which needs to know since when a value is given
			timely = append(timely, *s)
		}
	}
	if renewed {
		slices.SortStableFunc(current, newestStatementFirst)
		slices.SortStableFunc(timely, newestStatementFirst)
	}
	return timely
}

// repetition returns a claim as one of its signers repeats it in an edition, which may be nil; nil if it does not.
func repetition(edition *assertion.Recorded[*assertion.ImportStep], c *assertion.Claim, agent assertion.AgentID) *assertion.Claim {
	if !assertion.Renews(edition, c) || agent != c.Keys.Voice(edition.Entry.AgentID) {
		return nil
	}
	return assertion.Renewed(edition, c)
}

// Current yields the claims that count for a value, dated by the editions that repeat them. A claim
// with several signers may come several times.
func (in *Input) Current() iter.Seq[*assertion.Claim] {
	return func(yield func(*assertion.Claim) bool) {
		for s := range each(in.statements) {
			if !s.denies && !yield(s.claim) {
				return
			}
		}
	}
}
