package v1

import "github.com/stemedb/stemedb/assertion"

// BlockCheckRequest is the body of POST /v1/blocks/check. It asks which of some claims an edition
// must leave out.
//
//schema:closed
type BlockCheckRequest struct {
	// Source is that of all the claims.
	Source assertion.Hash `json:"source_hash" constraint:"optional"`
	// Agent is the key that would sign them. Without it, no claim is reported as pending.
	Agent  *assertion.AgentID `json:"agent_id,omitempty"`
	Claims []CheckedClaim     `json:"claims" constraint:"maxItems=MaxBatchClaims,optional"`
}

// CheckedClaim is a claim that is yet to be stored. Without a predicate and a value, it asks about its subject.
//
//schema:closed
type CheckedClaim struct {
	Subject   string                 `json:"subject" constraint:"name"`
	Predicate string                 `json:"predicate,omitempty" constraint:"name"`
	Object    *assertion.ObjectValue `json:"object,omitempty"`
	// Hash is the one that the record would have. An erased record can never be stored again, even
	// if no block applies. It is ignored for a key with a scope.
	Hash *assertion.Hash `json:"hash,omitempty"`
}

// BlockCheckResponse answers POST /v1/blocks/check.
type BlockCheckResponse struct {
	// Blocked are the claims to leave out, in the order of the request.
	Blocked []Blocked `json:"blocked"`
	// None says that the cluster blocks nothing at all, so that further claims need no check. A key
	// with a scope is never told so.
	None  bool   `json:"none,omitempty"`
	Index uint64 `json:"index"`
}

// The reasons for which a claim is left out.
const (
	BlockedErased   = "erased"
	BlockedRejected = "rejected"
	BlockedPending  = "pending"
)

// Blocked is a claim that an edition must leave out.
type Blocked struct {
	// Claim is its place in the request, from 0.
	Claim int `json:"claim"`
	// Why is erased or rejected, or pending if the same value waits for a review already.
	Why string `json:"why" constraint:"enum=erased|rejected|pending"`
	// LogIndex is where the pending claim was stored.
	LogIndex uint64 `json:"log_index,omitempty"`
}

// BlocksResponse answers GET /v1/blocks with the erasures and rejections that block something, oldest first.
type BlocksResponse struct {
	Blocks []BlockOrigin `json:"blocks"`
	Index  uint64        `json:"index"`
}

// BlockOrigin is an erasure or a rejection, with how much it keeps out of editions.
type BlockOrigin struct {
	// Erasure is the id of the erasure, and absent for a rejection.
	Erasure string `json:"erasure,omitempty"`
	// Rejected is the claim that a reviewer has rejected. Approving it lifts the block.
	Rejected *assertion.Hash `json:"rejected,omitempty"`
	By       string          `json:"by"`
	Reason   string          `json:"reason"`
	// Subjects counts the blocked names, including aliases.
	Subjects int `json:"subjects"`
	Prefixes int `json:"prefixes"`
	// Values counts the single values of sources that are blocked.
	Values int `json:"values"`
	Commit
}

// LiftRequest is the body of POST /v1/blocks/lift. It names 1 to MaxEraseTargets erasures and subjects in all.
//
//schema:closed
type LiftRequest struct {
	// Erasures are the ids of erasures, all of whose blocks are lifted.
	Erasures []string `json:"erasures,omitempty"`
	// Subjects are single names whose blocks are lifted, or prefixes with a * at their end.
	Subjects []string `json:"subjects,omitempty"`
	// Reason is kept permanently, so it must not contain a name.
	Reason string `json:"reason"`
}

// LiftResponse answers POST /v1/blocks/lift with how many blocks were lifted.
type LiftResponse struct {
	Subjects int    `json:"subjects"`
	Prefixes int    `json:"prefixes"`
	Values   int    `json:"values"`
	Index    uint64 `json:"index"`
}
