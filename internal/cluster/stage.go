package cluster

import "github.com/stemedb/stemedb/assertion"

// StageState says what has become of a stage. Its numbers are stored.
type StageState uint8

// The states.
const (
	// Unstaged is the state of a plain import, whose claims take effect as they arrive.
	Unstaged StageState = iota + 1
	// Open takes further records.
	Open
	// Publishing waits for its turn, or is being stored in slices.
	Publishing
	Published
	// Overtaken was not published, because another edition of a source came first.
	Overtaken
	// KeyRevoked was not published, because a key that signed its records is revoked.
	KeyRevoked
	Discarded
)

// Stage is what the cluster knows of the records that were sent under one id.
type Stage struct {
	ID     assertion.Hash
	State  StageState
	Holder assertion.Holder
	Job    assertion.Hash
	// Begun is where the first record came, and ActiveAt when the last one did.
	Begun    assertion.Commit
	ActiveAt uint64
	// Claims counts the claims, and Records all that is staged.
	Claims, Records uint64
	// Sources are the first sources of its claims and steps.
	Sources []StageSource
	// First and Last are the first and the last slice that stored its records.
	First, Last assertion.Commit
	// Stored counts the records that those slices have dealt with, and Refused those of them that they
	// could not store, because the state had changed since they were staged.
	Stored, Refused uint64
	// Refusal is the outcome of the first of those.
	Refusal Outcome
	// Overtaking is the source whose edition was no longer the current one.
	Overtaking assertion.Hash
}

// StageSource is a source with the key that signs for it.
type StageSource struct {
	Source assertion.Hash
	Agent  assertion.AgentID
}

// ImportRecord is an alias, a description or an edition that a load has stored.
type ImportRecord struct {
	assertion.Recorded[assertion.Entry]
	// Before is the description that it replaced, if any.
	Before *assertion.Schema
	// Changed says that the alias or the description is no longer as the load left it.
	Changed bool
	// Versions are those of a job's schema, oldest first, without undone loads and their undos.
	Versions []SchemaVersion
}

// SchemaVersion is a schema as it was once written.
type SchemaVersion struct {
	assertion.Recorded[*assertion.Schema]
	// ByJob says that the job which was asked about has written it.
	ByJob bool
}
