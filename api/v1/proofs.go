package v1

import "github.com/stemedb/stemedb/assertion"

// Checkpoint is a node's signed statement of the Merkle tree over the history.
type Checkpoint struct {
	// Note is the checkpoint as a signed note, in the format of C2SP. The other fields repeat what it says.
	Note      string `json:"note"`
	ClusterID string `json:"cluster_id"`
	// Size is the number of leaves.
	Size uint64 `json:"size"`
	// Root is the hash of the tree, by RFC 6962.
	Root assertion.Hash `json:"root"`
	// NodeKey is the node key that signed.
	NodeKey assertion.AgentID `json:"node_key"`
	// VerifierKey is the same key in the form that tools for signed notes take.
	VerifierKey string `json:"verifier_key"`
}

// CheckpointResponse answers GET /v1/log/checkpoint.
type CheckpointResponse struct {
	Checkpoint Checkpoint `json:"checkpoint"`
	// Keys are all node keys that the tree includes.
	Keys []LoggedNodeKey `json:"keys"`
	// Index is the log index of the state. Send it as min_index to get proofs for this checkpoint from any node.
	Index uint64 `json:"index"`
}

// LoggedNodeKey is a node key with the proof that it was registered.
type LoggedNodeKey struct {
	assertion.NodeKey
	Inclusion InclusionProof `json:"inclusion"`
}

// InclusionProof is the proof that a tree includes a record.
type InclusionProof struct {
	// Size is the number of leaves of that tree.
	Size uint64 `json:"size"`
	// LeafIndex counts from 0.
	LeafIndex uint64 `json:"leaf_index"`
	// Leaf is the data of the leaf, in hexadecimal.
	Leaf string `json:"leaf"`
	// Path is the audit path of RFC 6962.
	Path []assertion.Hash `json:"path"`
}

// ConsistencyProof is the proof that one tree begins with all leaves of another.
type ConsistencyProof struct {
	// From is the size of the older tree.
	From uint64 `json:"from"`
	// To is the size of the newer tree.
	To uint64 `json:"to"`
	// Path is the consistency proof of RFC 6962.
	Path []assertion.Hash `json:"path"`
}
