package ingest

import (
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

// Review approves or rejects a quarantined claim.
func (w *Writer) Review(ctx context.Context, req Request, claim assertion.Hash, approved bool, reason string) (*v1.DecisionResponse, error) {
	review := &assertion.QuarantineReview{Claim: claim, Approved: approved, Reviewer: auth.Actor(req.Key), Reason: reason}
	if err := review.Validate(); err != nil {
		return nil, err
	}
	write := w.begin(ctx, req)
	if err := write.mayStore(review); err != nil {
		return nil, err
	}

	repeat, err := write.checkReview(review)
	if err != nil || repeat != nil {
		return repeat, err
	}

	result, err := write.store([]assertion.Entry{review})
	if err != nil {
		return nil, err
	}
	if refused := result.Results[0].Refused; refused != nil {
		return nil, refused
	}
	outcome := result.Results[0].Outcome
	if f := entryRefusal(review, outcome); f != nil {
		return nil, f
	}
	return &v1.DecisionResponse{Hash: claim, Review: review.Review().String(), Status: status(outcome), Index: result.Index}, nil
}
