package records

import (
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// QuarantineRequest asks for a page of the quarantined claims in one state of review.
type QuarantineRequest struct {
	State assertion.Review
	After assertion.Position
	Limit int
}

// Quarantine lists quarantined claims with their reviews, in log order.
func Quarantine(r query.Reader, req QuarantineRequest) (*v1.QuarantineResponse, error) {
	claims, more, err := underReview(r, req.State, req.After, req.Limit)
	if err != nil {
		return nil, err
	}
	out := &v1.QuarantineResponse{Claims: []v1.QuarantinedClaim{}, Index: r.Index()}
	if out.Pending, err = pending(r); err != nil {
		return nil, err
	}
	if more {
		out.NextCursor = v1.FormatPosition(claims[len(claims)-1].Commit.Position)
	}
	for _, claim := range claims {
		reviews, err := reviews(r, claim)
		if err != nil {
			return nil, err
		}
		out.Claims = append(out.Claims, v1.QuarantinedClaim{Assertion: v1.FromClaim(claim), Decisions: reviews})
	}
	return out, nil
}

// underReview is View.Reviews within the reader's scope.
func underReview(r query.Reader, state assertion.Review, after assertion.Position, limit int) (claims []*assertion.Claim, more bool, err error) {
	if r.Scope == "" {
		return r.View.Reviews(state, after, limit)
	}
	budget := paging.NewBudget(limit)
	err = eachUnderReview(r, state, after, func(c *assertion.Claim) bool {
		more = budget.Full()
		if !more {
			claims = append(claims, c)
			budget.Add(c.Size())
		}
		return !more
	})
	return claims, more, err
}

// pending is how many claims of the reader's scope wait for a review.
func pending(r query.Reader) (n uint64, err error) {
	if r.Scope == "" {
		return r.View.Pending(), nil
	}
	err = eachUnderReview(r, assertion.ReviewPending, assertion.Position{}, func(*assertion.Claim) bool { n++; return true })
	return n, err
}

func eachUnderReview(r query.Reader, state assertion.Review, after assertion.Position, visit func(*assertion.Claim) bool) error {
	for {
		claims, more, err := r.View.Reviews(state, after, v1.MaxLimit)
		for _, c := range claims {
			after = c.Commit.Position
			if r.Sees(c.Subject) && !visit(c) {
				return err
			}
		}
		err = cmp.Or(err, r.Ctx.Err())
		if !more || err != nil {
			return err
		}
	}
}

// reviews returns those of a claim that was quarantined. Other claims have none.
func reviews(r query.Reader, claim *assertion.Claim) ([]v1.QuarantineReview, error) {
	out := []v1.QuarantineReview{}
	if claim.Review == assertion.NotQuarantined {
		return out, nil
	}
	stored, err := r.View.ReviewsOf(claim.Hash)
	for _, d := range stored {
		out = append(out, v1.QuarantineReview{Approved: d.Entry.Approved, Reviewer: d.Entry.Reviewer, Reason: d.Entry.Reason, Commit: v1.FromCommit(d.Commit)})
	}
	return out, err
}
