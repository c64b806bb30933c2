package v1

import "github.com/stemedb/stemedb/assertion"

// TrustResponse answers GET /v1/trust/{agent}: how far an agent is trusted, and
// why.
type TrustResponse struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// Key is the state of the signing key, if it is revoked or part of a succession.
	Key *SigningKey `json:"key,omitempty"`
	// Trust is what the trust lens uses on Predicate, 0 to 1. If no predicate was asked for, it is
	// the trust on a predicate that has no labels.
	Trust float64 `json:"trust"`
	// Basis says what Trust rests on.
	Basis     string `json:"basis"`
	Predicate string `json:"predicate,omitempty"`
	// TrustRank is the rank over all predicates, decayed to the answer's time.
	TrustRank float64 `json:"trust_rank"`
	// Right counts the gold labels that confirm a claim of the agent.
	Right uint32 `json:"right"`
	// Wrong counts the gold labels that contradict a claim of the agent.
	Wrong uint32 `json:"wrong"`
	// Endorsed is the agent's EigenTrust divided by the largest in the graph, 0 to 1. It is absent
	// if the agent is not in the graph.
	Endorsed *float64 `json:"endorsed,omitempty"`
	// Predicates are the records on single predicates.
	Predicates []TrustRecord `json:"predicates"`
	// Endorses are the agent's own endorsements.
	Endorses []Endorsement `json:"endorses"`
	// TrustHash names the computation; all zeros if there was none yet.
	TrustHash assertion.Hash `json:"trust_hash"`
	// ComputedIndex is the log index of the state that the trust was computed from.
	ComputedIndex uint64 `json:"computed_index"`
	Index         uint64 `json:"index"`
}

// TrustRecord is what gold labels say of an agent on one predicate.
type TrustRecord struct {
	Predicate string  `json:"predicate"`
	Trust     float64 `json:"trust"`
	TrustRank float64 `json:"trust_rank"`
	Right     uint32  `json:"right"`
	Wrong     uint32  `json:"wrong"`
}

// GoldResponse answers GET /v1/admin/gold.
type GoldResponse struct {
	Labels []GoldLabel         `json:"labels"`
	Seeds  []assertion.AgentID `json:"seeds"`
	// TrustHash names the newest computation of trust.
	TrustHash assertion.Hash `json:"trust_hash"`
	// ComputedIndex is the log index of the state that the trust was computed from. Labels
	// committed after it do not count yet.
	ComputedIndex uint64 `json:"computed_index"`
	Index         uint64 `json:"index"`
}

// GoldLabel is a gold label with its commit.
type GoldLabel struct {
	assertion.Label
	Commit
}

// NodeKeysResponse answers GET /v1/cluster/keys with the node keys, which sign receipts.
type NodeKeysResponse struct {
	ClusterID string `json:"cluster_id"`
	// FormerClusterIDs are the clusters that this one was restored or recovered from, the oldest first. What the
	// listed keys have signed in their name holds too.
	FormerClusterIDs []string  `json:"former_cluster_ids,omitempty"`
	Keys             []NodeKey `json:"keys"`
	Index            uint64    `json:"index"`
	// Revoked are the signing keys of agents whose earlier signatures an administrator has voided.
	Revoked []VoidKey `json:"revoked,omitempty"`
}

// NodeKey is a node key with its commit.
type NodeKey struct {
	assertion.NodeKey
	Commit
}
