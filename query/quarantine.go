package query

import (
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
)

// QuarantineRequest asks for a page of the quarantined claims in one state of review.
type QuarantineRequest struct {
	State assertion.Review
	After assertion.Position
	Limit int
}

// Quarantine lists quarantined claims with their reviews, in log order.
func (r Reader) Quarantine(req QuarantineRequest) (*v1.QuarantineResponse, error) {
	claims, more, err := r.underReview(req.State, req.After, req.Limit)
	if err != nil {
		return nil, err
	}
	out := &v1.QuarantineResponse{Claims: []v1.QuarantinedClaim{}, Index: r.index()}
	if out.Pending, err = r.pending(); err != nil {
		return nil, err
	}
	if more {
		out.NextCursor = v1.FormatPosition(claims[len(claims)-1].Commit.Position)
	}
	for _, claim := range claims {
		reviews, err := r.reviews(claim)
		if err != nil {
			return nil, err
		}
		out.Claims = append(out.Claims, v1.QuarantinedClaim{Assertion: v1.FromClaim(claim), Decisions: reviews})
	}
	return out, nil
}

// underReview is View.Reviews within the reader's scope.
func (r Reader) underReview(state assertion.Review, after assertion.Position, limit int) (claims []*assertion.Claim, more bool, err error) {
	if r.scope == "" {
		return r.view.Reviews(state, after, limit)
	}
	budget := paging.NewBudget(limit)
	err = r.eachUnderReview(state, after, func(c *assertion.Claim) bool {
		if more = budget.Full(); !more {
			claims = append(claims, c)
			budget.Add(c.Size())
		}
		return !more
	})
	return claims, more, err
}

// pending is how many claims of the reader's scope wait for a review.
func (r Reader) pending() (n uint64, err error) {
	if r.scope == "" {
		return r.view.Pending(), nil
	}
	err = r.eachUnderReview(assertion.ReviewPending, assertion.Position{}, func(*assertion.Claim) bool { n++; return true })
	return n, err
}

func (r Reader) eachUnderReview(state assertion.Review, after assertion.Position, visit func(*assertion.Claim) bool) error {
	for {
		claims, more, err := r.view.Reviews(state, after, v1.MaxLimit)
		for _, c := range claims {
			if after = c.Commit.Position; r.sees(c.Subject) && !visit(c) {
				return err
			}
		}
		if err = cmp.Or(err, r.ctx.Err()); !more || err != nil {
			return err
		}
	}
}

// reviews returns those of a claim that was quarantined. Other claims have none.
func (r Reader) reviews(claim *assertion.Claim) ([]v1.Decision, error) {
	out := []v1.Decision{}
	if claim.Review == assertion.NotQuarantined {
		return out, nil
	}
	stored, err := r.view.ReviewsOf(claim.Hash)
	for _, d := range stored {
		out = append(out, v1.Decision{Approved: d.Entry.Approved, Reviewer: d.Entry.Reviewer, Reason: d.Entry.Reason, Commit: v1.FromCommit(d.Commit)})
	}
	return out, err
}
