package v1

import "github.com/stemedb/stemedb/assertion"

// AdmissionStatus answers GET /v1/admission/status: what an agent may do.
type AdmissionStatus struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// Trust is the trust in the agent over all predicates. It determines Tier and Multiplier.
	Trust      float64 `json:"trust" constraint:"minimum=0,maximum=1"`
	Tier       string  `json:"tier" constraint:"enum=untrusted|limited|verified|trusted|authority"`
	Multiplier float64 `json:"multiplier" constraint:"minimum=0.1,maximum=10"`
	// Assertions is how many of the agent's claims are stored, counted only as far as it matters:
	// at most 50.
	Assertions int `json:"assertions"`
	// Work is the proof of work that the next claim needs. It is absent if the claim needs none, or
	// if this node demands none.
	Work *WorkDemand `json:"work,omitempty"`
	// Quota is absent if this node meters nothing.
	Quota *Quota `json:"quota,omitempty"`
	// Sender is the quota of whoever sends this request. It is absent if this node meters nothing,
	// and for an admin key, to which no quota applies.
	Sender *SenderQuota `json:"sender,omitempty"`
	// Breaker is the state of the agent's circuit breaker. It is absent if this node has no
	// breakers.
	Breaker string `json:"breaker,omitempty" constraint:"enum=closed|open|half_open"`
	Index   uint64 `json:"index"`
}

// What a claim costs: ClaimUnits, and one unit for each BytesPerUnit that its JSON begins. An
// agent counts as new until it has NewAgentClaims.
const (
	ClaimUnits     = 10
	BytesPerUnit   = 1024
	NewAgentClaims = 50
)

// SenderQuota is the quota of an API key or address, and which of an agent's new claims it pays for.
type SenderQuota struct {
	// KeyID names the API key. It is absent without authentication.
	KeyID string `json:"key_id,omitempty"`
	Quota Quota  `json:"quota"`
	// FirstClaims is how many of the agent's next claims the sender pays for, because the agent is new.
	FirstClaims int `json:"first_claims"`
	// PaysExcess says that the API key has a quota of its own, so that the agent's quota does not refuse its claims.
	PaysExcess bool `json:"pays_excess"`
	// PaysAll says that the API key pays for all that it sends, because it has a quota of its own or is bound to an agent.
	PaysAll bool `json:"pays_all,omitempty"`
	// Bound says that the API key is bound to the agent, so that the two share one quota.
	Bound bool `json:"bound"`
}

// Quota is an hourly allowance and what is left of it.
type Quota struct {
	// Limit is the number of units per hour.
	Limit     uint64 `json:"limit"`
	Remaining uint64 `json:"remaining"`
	// Reset is when the next hour begins, in Unix seconds.
	Reset uint64 `json:"reset"`
}

// CircuitBreakersResponse answers GET /v1/admin/circuit_breakers.
type CircuitBreakersResponse struct {
	Breakers []CircuitBreaker `json:"breakers"`
	// Open counts the breakers that currently refuse requests.
	Open int `json:"open"`
}

// CircuitBreaker is the breaker of an agent, an API key or an address.
type CircuitBreaker struct {
	// Principal is one of agent:HEX, key:ID and address:IP.
	Principal string `json:"principal"`
	State     string `json:"state" constraint:"enum=closed|open|half_open"`
	// Failures counts the failures of the last minute by reason: invalid_signature, invalid_input,
	// bad_work or quota.
	Failures map[string]int `json:"failures" constraint:"minimum=1"`
	// OpenedAt is when the breaker opened, in Unix seconds.
	OpenedAt uint64 `json:"opened_at,omitempty"`
	// Until is when it becomes or became half-open, in Unix seconds.
	Until uint64 `json:"until,omitempty"`
}

// CircuitBreakerReset answers POST /v1/admin/circuit_breakers/{agent}/reset.
type CircuitBreakerReset struct {
	Principal string `json:"principal"`
	// Reset says whether there was anything to clear.
	Reset bool `json:"reset"`
}
