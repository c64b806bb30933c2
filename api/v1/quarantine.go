package v1

import "github.com/stemedb/stemedb/assertion"

// QuarantineResponse answers GET /v1/admin/quarantine.
type QuarantineResponse struct {
	// Claims are the claims in the state of review that was asked for, in log order.
	Claims []QuarantinedClaim `json:"claims"`
	// Pending is the total number of claims that wait for a review.
	Pending    uint64 `json:"pending"`
	NextCursor string `json:"next_cursor,omitempty" constraint:"minLength=1"`
	Index      uint64 `json:"index"`
}

// QuarantinedClaim is a claim that the content defence quarantined, with its reviews.
type QuarantinedClaim struct {
	Assertion
	Decisions []QuarantineReview `json:"decisions"`
}

// QuarantineReview is a review of a quarantined claim. The newest review counts.
type QuarantineReview struct {
	Approved bool `json:"approved"`
	// Reviewer is the id of the reviewer's API key, or "operator" on a cluster without API keys.
	Reviewer string `json:"reviewer"`
	Reason   string `json:"reason"`
	Commit
}

// DecisionRequest is the body of POST /v1/admin/quarantine/{hash}/approve and
// reject.
//
//schema:closed
type DecisionRequest struct {
	// Reason explains the review to those who ask later, in 1 to 1024 bytes.
	Reason string `json:"reason" constraint:"minLength=1,maxLength=assertion.MaxReasonBytes"`
}

// DecisionResponse answers POST /v1/admin/quarantine/{hash}/approve and reject.
type DecisionResponse struct {
	Hash   assertion.Hash `json:"hash"`
	Review string         `json:"review" constraint:"enum=approved|rejected"`
	// Status is "exists" if the claim was already reviewed with this result, which changes nothing
	// and keeps the earlier reason. Otherwise it is "created".
	Status Status `json:"status" constraint:"enum=created|exists"`
	Index  uint64 `json:"index"`
}
