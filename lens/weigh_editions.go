package lens

import (
	"iter"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// editionOf returns the edition that a claim belongs to, or nil.
func (in *Input) editionOf(c *assertion.Claim) *assertion.ImportStep {
	if edition := in.Rules.Editions[c.SourceHash]; assertion.Covers(edition, c) {
		return edition.Entry
	}
	return nil
}

// renews reports whether editions renew their claims. They do so only where a person has asked for
// time to count, since a change to one cell then bears on all cells of its source.
func (in *Input) renews() bool {
	d := in.Rules.ageing(in.Version)
	return in.Version < RulesV4 || d != assertion.HearsayDecay() && !d.None() || in.changes()
}

// Renews reports whether an answer by these rules may depend on the dates of editions.
func (r *Rules) Renews() bool { return (&Input{Version: r.version(), Rules: *r}).renews() }

// ownDate is the date of a statement's claim without any renewal.
func (s *statement) ownDate() uint64 { return s.claim.Timestamp - uint64(s.renewal) }

func (e *entry) ownDate() uint64 { return e.timestamp - uint64(e.renewal) }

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
		s.renewal = uint32(repeated.Timestamp - s.claim.Timestamp)
		s.claim, renewed = repeated, true
		if in.changes() { // which needs to know since when a value is given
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
		for s := range singleStatements(in.statements) {
			if !s.denies && !yield(s.claim) {
				return
			}
		}
	}
}
