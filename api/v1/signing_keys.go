package v1

import "github.com/stemedb/stemedb/assertion"

// The states of a signing key.
const (
	KeyActive    = "active"
	KeySucceeded = "succeeded"
	KeyRevoked   = "revoked"
)

// SigningKeysResponse answers GET /v1/signing-keys.
type SigningKeysResponse struct {
	Keys []SigningKey `json:"keys"`
	// NextCursor is set if there may be more.
	NextCursor string `json:"next_cursor,omitempty"`
	// Recount is set while the cluster counts claims again after a succession or revocation.
	Recount *Recount `json:"recount,omitempty"`
	Index   uint64   `json:"index"`
}

// Recount says how far the cluster has come with counting claims again. Answers already reflect
// every succession and revocation meanwhile, but take longer. An API key that is restricted to a
// prefix sees neither number.
type Recount struct {
	// Changes is how many successions and revocations have claims left to count.
	Changes uint64 `json:"changes,omitempty"`
	// Claims is how many claims have been counted since the first of them.
	Claims uint64 `json:"claims,omitempty"`
}

// SigningKey is where a signing key stands in its life cycle.
type SigningKey struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// State is succeeded for a key that has a successor but may still write.
	State string `json:"state" constraint:"enum=active|succeeded|revoked"`
	// FirstKey is the first of the keys that are one voice with this one. Explanations name the
	// agent by it.
	FirstKey    assertion.AgentID `json:"first_key"`
	Predecessor *KeyLink          `json:"predecessor,omitempty"`
	Successor   *KeyLink          `json:"successor,omitempty"`
	Revocation  *KeyRevocation    `json:"revocation,omitempty"`
}

// KeyLink is the other key of a succession that is in effect.
type KeyLink struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// Authority is the administrator who named the successor. It is absent if both keys signed.
	Authority string `json:"authority,omitempty"`
	Commit
}

// KeyRevocation is the revocation that is in effect for a key.
type KeyRevocation struct {
	// AgentID is the key that was revoked. It is another key if that one named this one as its
	// successor after the point.
	AgentID assertion.AgentID `json:"agent_id"`
	// After is the position in the log, as INDEX.OFFSET or INDEX, behind which the key's signatures are void.
	After string `json:"after"`
	// Imported says that the revocation came from an export or a backup, and also voids the records
	// that it lists.
	Imported bool `json:"imported,omitempty"`
	// Authority is the administrator who revoked the key. It is absent if the key revoked itself.
	Authority string `json:"authority,omitempty"`
	Commit
}

// VoidKey says which signatures of a revoked key an older receipt must not rest on.
type VoidKey struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// VoidFrom is the first log index that may hold a void signature.
	VoidFrom uint64 `json:"void_from"`
	// LogIndex is that of the revocation. Receipts from then on leave out what it voids.
	LogIndex uint64 `json:"log_index"`
}

// OwnRevocation is the body of POST /v1/revocations.
//
//schema:closed
type OwnRevocation struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// Timestamp is when the revocation was made, in Unix seconds. It has no say in what is void.
	Timestamp uint64                   `json:"timestamp"`
	Signature assertion.SignatureBytes `json:"signature"`
}

// RevokeRequest is the body of POST /v1/admin/revocations. At most one of From, After and Since
// chooses the point. Without any, the key is revoked from now on.
//
//schema:closed
type RevokeRequest struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// From is the hash of the first record that the thief signed, such as a claim or a retraction.
	From *assertion.Hash `json:"from,omitempty"`
	// After is the last position in the log, as INDEX.OFFSET or INDEX, that is not void.
	After string `json:"after,omitempty"`
	// Since is a time in Unix seconds. What the cluster committed at or after it is void.
	Since *uint64 `json:"since,omitempty"`
	// DryRun asks what would change, and changes nothing.
	DryRun bool `json:"dry_run,omitempty"`
}

// NameSuccessorRequest is the body of POST /v1/admin/successions.
//
//schema:closed
type NameSuccessorRequest struct {
	AgentID   assertion.AgentID `json:"agent_id"`
	Successor assertion.AgentID `json:"successor"`
	// DryRun asks what would change, and changes nothing.
	DryRun bool `json:"dry_run,omitempty"`
}

// KeyChangeResponse answers an administrator's succession or revocation.
type KeyChangeResponse struct {
	// Changed is false if the cluster held this already.
	Changed bool `json:"changed"`
	// Key is the key's state afterwards, or what it would be.
	Key SigningKey `json:"key"`
	// Preview is set for a dry run.
	Preview *KeyChangePreview `json:"preview,omitempty"`
	Index   uint64            `json:"index"`
}

// KeyChangePreview is what a succession or revocation would change.
type KeyChangePreview struct {
	// Voided counts the records that would lose a signature.
	Voided int `json:"voided"`
	// Reinstated counts the records whose void signature would count again.
	Reinstated int `json:"reinstated"`
	// Records are the first hundred of both, in the order of the log.
	Records []RekeyedRecord `json:"records"`
	// Answers are the questions that would get another answer or verdict from the default lens.
	Answers []ChangedAnswer `json:"answers"`
	// Unchanged counts the other questions that were compared.
	Unchanged int `json:"unchanged"`
	// Truncated says that there were too many questions to compare or list them all.
	Truncated bool `json:"truncated,omitempty"`
}

// RekeyedRecord is a signed record that would become void, or count again.
type RekeyedRecord struct {
	Kind string         `json:"kind"`
	Hash assertion.Hash `json:"hash"`
	// Position is where the signature was committed, and CommittedAt when.
	Position    string `json:"position"`
	CommittedAt uint64 `json:"committed_at"`
	// Void is false for a signature that would count again.
	Void bool `json:"void"`
}

// ChangedAnswer is the answer to a question now, and after a change.
type ChangedAnswer struct {
	Before Answer `json:"before"`
	After  Answer `json:"after"`
}
