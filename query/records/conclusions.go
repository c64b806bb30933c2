package records

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

const (
	maxConclusions = 100
	// scannedForConclusions bounds the derived claims that are read, listed or not.
	scannedForConclusions = 10_000
)

// Conclusions returns the claims that were derived from some premises by a time, the nearest first.
// A claim that no longer counts is left out, but what was derived from it still rests on the premises.
func Conclusions(r query.Reader, premises []assertion.Hash, until uint64) (out []v1.Conclusion, truncated bool, _ error) {
	depth := make(map[assertion.Hash]int, len(premises))
	for _, h := range premises {
		depth[h] = 0
	}
	budget, left := paging.NewBudget(maxConclusions), scannedForConclusions
	for queue := premises; len(queue) > 0; queue = queue[1:] {
		if err := r.Ctx.Err(); err != nil {
			return nil, false, err
		}
		derived, err := r.View.Derived(queue[0], v1.MaxLimit+1)
		if err != nil {
			return nil, false, err
		}
		truncated = truncated || len(derived) > v1.MaxLimit
		for _, claim := range derived {
			if _, seen := depth[claim.Hash]; seen || !r.Sees(claim.Subject) || claim.Timestamp > until {
				continue
			}
			depth[claim.Hash], queue = depth[queue[0]]+1, append(queue, claim.Hash)
			switch claim, err := claimAt(r, claim, until); {
			case err != nil:
				return nil, false, err
			case !claim.Visible() || claim.SourceRetracted:
			case budget.Full():
				return out, true, nil
			default:
				out = append(out, v1.Conclusion{Assertion: v1.FromClaim(claim), Depth: depth[claim.Hash]})
				budget.Add(claim.Size())
			}
		}
		left -= len(derived)
		if left <= 0 {
			return out, true, nil
		}
	}
	return out, truncated, nil
}
