package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// QuarantineRequest asks for a page of the quarantined claims in one state of review.
type QuarantineRequest struct {
	State assertion.Review
	After assertion.Position
	Limit int
}

// Quarantine lists quarantined claims with their reviews, in log order.
func (r Reader) Quarantine(req QuarantineRequest) (*v1.QuarantineResponse, error) {
	claims, more, err := r.view.Reviews(req.State, req.After, req.Limit)
	if err != nil {
		return nil, err
	}
	out := &v1.QuarantineResponse{Claims: []v1.QuarantinedClaim{}, Pending: r.view.Pending(), Index: r.index()}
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
