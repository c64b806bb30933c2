package v1

import "github.com/stemedb/stemedb/assertion"

// The actions on a stage.
const (
	StageNote    = "note"
	StagePublish = "publish"
	StageDiscard = "discard"
)

// The states in which a stage ends. Before, it is ImportStaged and then ImportPublishing.
const (
	StagePublished  = "published"
	StageOvertaken  = "overtaken"
	StageKeyRevoked = "key_revoked"
	StageDiscarded  = "discarded"
)

// StageRequest is the body of POST /v1/imports/{id}.
//
//schema:closed
type StageRequest struct {
	// Action is note if the request only brings bases.
	Action string `json:"action" constraint:"enum=note|publish|discard"`
	// Bases are the editions with which the files were compared. If one is no longer the current edition
	// of its source, the stage is overtaken and changes nothing.
	Bases []assertion.Basis `json:"bases,omitempty"`
	// Job identifies the job that the stage loads, which then owns its aliases, descriptions and sources.
	Job assertion.Hash `json:"job,omitzero"`
	// Proof lets a signer of the stage discard it with another API key. It is a signed undo of the stage's id.
	Proof *assertion.ImportStep `json:"proof,omitempty"`
}

// StageResponse answers POST /v1/imports/{id}.
type StageResponse struct {
	State string `json:"state" constraint:"enum=staged|publishing|published|overtaken|key_revoked|discarded"`
	// Records counts what was staged, and Stored how many of those the cluster has published so far.
	Records uint64 `json:"records"`
	Stored  uint64 `json:"stored"`
	// Refused counts the records that an erasure or a revocation has kept out since publishing began.
	Refused uint64 `json:"refused,omitempty"`
	// Overtaking is the source that has got another edition, if the stage is overtaken.
	Overtaking assertion.Hash `json:"overtaking_source,omitzero"`
	Index      uint64         `json:"index"`
}

// ImportRecord is a claim of a plain import, or an alias, a description or an edition of a load.
type ImportRecord struct {
	// Claim is the hash of a claim.
	Claim assertion.Hash `json:"claim,omitzero"`
	// Source is that of the claim, or else of the edition.
	Source      *ImportSource     `json:"source,omitempty"`
	Alias       *assertion.Alias  `json:"alias,omitempty"`
	Description *assertion.Schema `json:"description,omitempty"`
	// ValueAlias is an alias for one predicate.
	ValueAlias *assertion.Alias `json:"value_alias,omitempty"`
	// Before is the description that the load replaced, if there was one.
	Before *assertion.Schema `json:"before,omitempty"`
	// Changed says that somebody has changed the alias or the description since.
	Changed bool `json:"changed,omitempty"`
	// JobFields is set for each schema that a job has written. It comes without Description if others have changed that since.
	JobFields *JobFields `json:"job_fields,omitempty"`
	LogIndex  uint64     `json:"log_index"`
}

// JobFields names the fields of a schema that a job has set, and that nobody has changed since.
type JobFields struct {
	Predicate string   `json:"predicate"`
	Fields    []string `json:"fields"`
}

// ImportRecordsResponse answers GET /v1/imports/{id}/records.
type ImportRecordsResponse struct {
	// Records come in the order of the log.
	Records    []ImportRecord `json:"records"`
	NextCursor string         `json:"next_cursor,omitempty"`
	Index      uint64         `json:"index"`
}
