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
	twin := *stored
	twin.Commit = old.Commit

	later := p.reordered(stored, &twin)
	if later == nil {
		return nil
	}

	stored.Timestamp--
	if !p.isDated() && old.Timestamp > 1 && p.reordered(stored, &twin) == nil {
		planned.Timestamp--
		return nil
	}
	return &fault.Error{Code: assertion.CodeInvalidField, Field: "corrects",
		Detail: fmt.Sprintf("the correction cannot take the place of %s, because it would come after %s, which has the same second", old.Hash.Short(), later.Hash.Short()),
		Fix:    "retract the wrong claim instead, or give the correction a date before that second"}
}

// reordered returns a staying claim that the lens would rank otherwise against a correction than against its twin,
// which has the same content and was stored in the place of the wrong claim. It returns nil if there is none.
func (p *planner) reordered(correction, twin *assertion.Claim) *assertion.Claim {
	for _, c := range p.staying {
		if c.Timestamp != twin.Timestamp {
			continue
		}

		replaces := p.outranks // it does not matter which of two equal claims is the repetition
		if c.Qualifiers().Denies != twin.Qualifiers().Denies {
			replaces = p.silences
		}
		if replaces(c, correction) != replaces(c, twin) || replaces(correction, c) != replaces(twin, c) {
			return c
		}
	}
	return nil
}
