package corrections

import (
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// The claims of one second are in the order of the log, so a correction comes after all of them. If "received", "sortde"
// and "loaded" were stated in one second, the correction of "loaded" keeps its date, and that of "received" is dated a
// second earlier. No date puts "sorted" between the two.

const secondsPerDay = 24 * 60 * 60

// keepOrder dates a planned claim a second earlier if it then stands where an old one of its date stood, and otherwise
// would not. It fails if neither date will do.
func (p *planner) keepOrder(planned *v1.PlannedClaim, old *assertion.Claim) error {
	if planned.Timestamp != old.Timestamp || planned.SourceHash != old.SourceHash {
		return nil
	}

	stored, err := p.asStored(planned)
	if err != nil {
		return err
	}

	later, err := p.reordered(stored, old)
	if later == nil || err != nil {
		return err
	}

	movable, err := p.mayMoveBack(old)
	if err != nil {
		return err
	}
	if movable {
		stored.Timestamp--
		if still, err := p.reordered(stored, old); still == nil || err != nil {
			planned.Timestamp--
			return err
		}
	}
	return &fault.Error{Code: assertion.CodeInvalidField, Field: "corrects",
		Detail: fmt.Sprintf("the correction cannot take the place of %s, because it would come after %s, which has the same second", old.Hash.Short(), later.Hash.Short()),
		Fix:    "retract the wrong claim instead, or give the correction a date before that second"}
}

// mayMoveBack reports whether the second before a claim's date is as good as that date. It is not at midnight, because
// an answer as of a day, a month or a year is that of its last second. Nor is it for a fact that changes, if another
// source or agent has a claim on it: the lens then compares, to the second, since when each has given its value.
// A history that is too long to read may have such a claim.
func (p *planner) mayMoveBack(old *assertion.Claim) (bool, error) {
	if p.isDated() || old.Timestamp <= 1 || old.Timestamp%secondsPerDay == 0 {
		return false, nil
	}
	if !p.changes() {
		return true, nil
	}

	_, filters, err := p.EveryName(assertion.Question{Subject: p.given().Subject, Predicate: p.given().Predicate})
	if err != nil {
		return false, err
	}

	for _, f := range filters {
		alone, err := p.Walk(f, maxRead, func(c *assertion.Claim) bool {
			sameAgent := c.Owner(p.AgentID) || hasClaim(p.own, c.Hash)
			return sameAgent && c.SourceHash == old.SourceHash || !p.ShowsClaim(&c.Assertion)
		})
		if !alone || err != nil {
			return false, err
		}
	}
	return true, nil
}

// reordered returns a staying claim that the lens would rank otherwise against a correction than if that had been
// stored in the place of the old claim. It returns nil if there is none.
func (p *planner) reordered(correction, old *assertion.Claim) (*assertion.Claim, error) {
	for _, c := range p.staying {
		if c.Timestamp+1 < old.Timestamp || c.Timestamp > old.Timestamp+1 {
			continue
		}

		replaces := p.outranks // it does not matter which of two equal claims is the repetition
		rival, twin := c, inPlace(correction, old)
		if c.Qualifiers().Denies != correction.Qualifiers().Denies {
			// A value and its denial meet only once both are right, so the first correction may have passed the other.
			rivalsFirst, err := p.firstVersion(c)
			if err != nil {
				return nil, err
			}
			twinsFirst, err := p.firstVersion(old)
			if err != nil {
				return nil, err
			}
			replaces, rival, twin = p.silences, inPlace(c, rivalsFirst), inPlace(correction, twinsFirst)
		}
		if replaces(c, correction) != replaces(rival, twin) || replaces(correction, c) != replaces(twin, rival) {
			return c, nil
		}
	}
	return nil, nil
}

// firstVersion returns the claim whose place a claim has taken, through any number of corrections, or else that claim.
func (p *planner) firstVersion(c *assertion.Claim) (*assertion.Claim, error) {
	for _, earlier := range p.withdrawn {
		if earlier.Timestamp != c.Timestamp && earlier.Timestamp != c.Timestamp+1 {
			continue
		}
		if err := p.Step(); err != nil {
			return nil, err
		}

		by, err := p.replacementOf(earlier)
		if err != nil {
			return nil, err
		}
		if by != nil && *by == c.Hash {
			c = earlier
		}
	}
	return c, nil
}

// inPlace returns a claim with the date of another, and its position in the log.
func inPlace(c, of *assertion.Claim) *assertion.Claim {
	moved := *c
	moved.Timestamp, moved.Commit = of.Timestamp, of.Commit
	return &moved
}
