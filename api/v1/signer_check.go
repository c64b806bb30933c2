package v1

import "github.com/stemedb/stemedb/assertion"

// SignerCheckRequest is the body of POST /v1/signers/check. It asks whether a call of a memory would leave something
// in place only because its agent has stored that with another signing key.
//
//schema:closed
type SignerCheckRequest struct {
	// AgentID is the key that the agent has now.
	AgentID assertion.AgentID `json:"agent_id"`
	// Name is the agent's name. All memories without one count as one agent.
	Name string `json:"name,omitempty"`
	// Claims are about to be stored, and have no signatures. They replace what the agent has said for their source.
	Claims []assertion.Assertion `json:"claims,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Updates are like `claims`, but replace what the agent has said on their question for any source.
	Updates []assertion.Assertion `json:"updates,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Replaces narrows what `updates` replace to one value, in one or more spellings.
	Replaces []assertion.ObjectValue `json:"replaces,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Outdated are the claims of that name from POST /v1/texts/extract.
	Outdated []assertion.Hash `json:"outdated,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// Others are claims from the list of that name of POST /v1/forget/prepare.
	Others []assertion.Hash `json:"others,omitempty" constraint:"maxItems=MaxBatchClaims"`
	// All asks about the newest facts in the scope of the request, for a call that does not know yet what it will replace.
	All bool `json:"all,omitempty"`
}

// SignerCheckResponse answers POST /v1/signers/check.
type SignerCheckResponse struct {
	// LostKey is present if the call must not go on. Its reason is other_signer, and it names one of the claims.
	LostKey *WhyNot `json:"lost_key,omitempty"`
	Index   uint64  `json:"index"`
}
