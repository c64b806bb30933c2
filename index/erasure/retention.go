package erasure

import (
	"errors"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Retention selects old passages, and the claims that were extracted from them. It takes nothing else
// but their own votes, supersessions and transitions, and it blocks nothing.
type Retention struct {
	// Before is a commit time, in Unix seconds. The date that a passage was given does not matter.
	Before uint64
	// Prefix is what the subjects of the passages begin with.
	Prefix string
}

func (r *Retention) old(c *assertion.Claim) bool {
	return c.Commit.At < r.Before && strings.HasPrefix(c.Subject, r.Prefix)
}

// takes reports whether a claim goes. One that quotes an old passage and a newer one does. taken are
// the claims of the plans so far, which the view may no longer have.
func (r *Retention) takes(view View, c *assertion.Claim, taken map[assertion.Hash]bool) (bool, error) {
	if assertion.IsPassage(c.Predicate) {
		return r.old(c), nil
	}
	if !isExtracted(c) {
		return false, nil
	}
	for _, h := range c.DerivedFrom {
		switch passage, err := view.Get(h); {
		case errors.Is(err, cluster.ErrNotFound): // unless this run has erased it, its age is unknown, and the claim's own counts
			if taken[h] || r.old(c) {
				return true, nil
			}
		case err != nil:
			return false, err
		case assertion.IsPassage(passage.Predicate) && passage.SourceHash == c.SourceHash && r.old(passage):
			return true, nil
		}
	}
	return false, nil
}
