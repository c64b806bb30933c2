package v1

import "github.com/stemedb/stemedb/assertion"

// MaxImportSteps bounds the steps of a request.
const MaxImportSteps = 2000

// ImportStepsRequest is the body of POST /v1/imports.
//
//schema:closed
type ImportStepsRequest struct {
	// Steps are applied in their order. In a stage, an edition may name steps that come before it in the same request.
	Steps []assertion.ImportStep `json:"steps,omitempty" constraint:"minItems=1,maxItems=MaxImportSteps"`
	// AsAdmin lets the steps take over the source of another signing key, or undo its import. It needs
	// an admin key, unless authentication is off.
	AsAdmin bool `json:"as_admin,omitempty"`
	// Export takes the place of the steps, if an export of another database was imported.
	Export *ImportedExport `json:"export,omitempty"`
}

// ImportedExport has what the header of an export says.
//
//schema:closed
type ImportedExport struct {
	// Database is the id of the cluster that it comes from.
	Database string `json:"database"`
	// Subject is the subject or prefix that it selects. A restricted API key records no more than its own prefix.
	Subject string `json:"subject,omitempty"`
	// Predicate is the predicate that it selects.
	Predicate string `json:"predicate,omitempty"`
	// Index is its log index. Without one nothing is recorded, and the answer tells of the earlier exports.
	Index uint64 `json:"index,omitempty"`
	// Refresh says that it has not brought the erasures since the last one, so a file of changes must not begin there.
	Refresh bool `json:"refresh,omitempty"`
	// Digest is the XOR of the hashes of its claims, if it is a whole export by subject or predicate.
	Digest *assertion.Hash `json:"digest,omitempty"`
}

// EarlierExports tells of the imported exports that had all which another selects of its database. For an
// administrator, only those count that an administrator has imported, if there are any.
type EarlierExports struct {
	// Index is the log index up to which they have brought all erasures, or 0 if there was none.
	Index uint64 `json:"index"`
	// Digest is the newest for the very same selection.
	Digest *assertion.Hash `json:"digest,omitempty"`
	// DigestIndex is the log index of the export with that digest.
	DigestIndex uint64 `json:"digest_index,omitempty"`
	// Unconfirmed tells an administrator that only others have imported them, so an erasure before that index may be missing.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
}

// ImportStepsResponse answers POST /v1/imports.
type ImportStepsResponse struct {
	// Created counts the steps that were not stored before.
	Created int    `json:"created" constraint:"minimum=0"`
	Index   uint64 `json:"index"`
	// Earlier answers an export without a log index.
	Earlier *EarlierExports `json:"earlier,omitempty"`
}

// The states of an import.
const (
	ImportComplete     = "complete"
	ImportInterrupted  = "interrupted"
	ImportPartlyUndone = "partly_undone"
	ImportUndone       = "undone"
	// Nothing of an import counts while it is staged, or being published.
	ImportStaged     = "staged"
	ImportPublishing = "publishing"
)

// MaxImportSources is how many of its sources an Import lists.
const MaxImportSources = 20

// Import sums up the steps of one import.
type Import struct {
	ID assertion.Hash `json:"id"`
	// File is the name that the importer gave for it.
	File string `json:"file"`
	// State is interrupted for an import that is still running, too.
	State string `json:"state" constraint:"enum=complete|interrupted|partly_undone|undone|staged|publishing"`
	// Added counts the claims that it has stored or brought back.
	Added int `json:"added" constraint:"minimum=0"`
	// Withdrawn counts the claims that its editions have withdrawn.
	Withdrawn int `json:"withdrawn" constraint:"minimum=0"`
	// Sources are the first of its sources.
	Sources []ImportSource `json:"sources" constraint:"maxItems=MaxImportSources"`
	// SourceCount is the number of all of its sources.
	SourceCount int `json:"source_count" constraint:"minimum=0"`
	// Internal is the part of the counts that belongs to internal sources, in which a job keeps its notes on matched
	// records. It is absent if there are none, and until the import has steps.
	Internal ImportCounts `json:"internal,omitzero"`
	Commit
}

// ImportCounts are the counts of an import for some of its sources.
type ImportCounts struct {
	Added       int `json:"added" constraint:"minimum=0"`
	Withdrawn   int `json:"withdrawn" constraint:"minimum=0"`
	SourceCount int `json:"source_count" constraint:"minimum=0"`
}

// ImportSource is one source of an import.
type ImportSource struct {
	SourceHash assertion.Hash `json:"source_hash"`
	// Name is the source's title or URI, or else the beginning of its hash.
	Name    string            `json:"name"`
	AgentID assertion.AgentID `json:"agent_id"`
	// Team is the prefix of subjects that the import was restricted to, or whose edition it has taken over.
	Team string `json:"team,omitempty"`
	// Edition is present if the import made an edition of the source.
	Edition *ImportStep `json:"edition,omitempty"`
	// Settings are how the import has read the source, in YAML, or `[erased]`. They are given only if the imports of one
	// source are listed, and only to an API key that may write and belongs to the import's team. A page has them for its
	// newest edition and its newest plain import that are not undone.
	Settings string `json:"settings,omitempty"`
}

// ImportStep is a step of an import in an answer, as it was signed.
type ImportStep struct {
	Hash assertion.Hash `json:"hash"`
	assertion.ImportStep
	// Authority is the id of the admin API key that took over the source, or undid the import.
	Authority string `json:"authority,omitempty"`
	Commit
}

// FromImportStep returns the wire form of a step.
func FromImportStep(s *assertion.Recorded[*assertion.ImportStep]) ImportStep {
	return ImportStep{Hash: s.Entry.Hash(), ImportStep: *s.Entry, Authority: s.Authority, Commit: FromCommit(s.Commit)}
}

// ImportsResponse answers GET /v1/imports.
type ImportsResponse struct {
	// Imports come newest first. Those that have no steps yet come before all others, and only in the list of all sources.
	Imports    []Import `json:"imports"`
	NextCursor string   `json:"next_cursor,omitempty"`
	Index      uint64   `json:"index"`
	// CommittedAt is the cluster's time of its last change.
	CommittedAt uint64 `json:"committed_at"`
	ClusterID   string `json:"cluster_id"`
	// Recorded says that imports are recorded. It is always true.
	Recorded bool `json:"recorded"`
	// Positions says that editions may have a position, and that there are stages. It is always true.
	Positions bool `json:"positions,omitempty"`
	// Edition is the hash of the current edition of the source that was asked for. A stage names it as its basis.
	Edition assertion.Hash `json:"edition,omitzero"`
	// Rights are those of the API key, which an importer can check before it begins. They are absent if the request needs no API key.
	Rights *KeyRights `json:"rights,omitempty"`
	// Unchanged answers the parameter unchanged_since.
	Unchanged bool `json:"unchanged,omitempty"`
}

// ImportResponse answers GET /v1/imports/{id}.
type ImportResponse struct {
	// Steps come in the order of the log.
	Steps      []ImportStep `json:"steps"`
	NextCursor string       `json:"next_cursor,omitempty"`
	Index      uint64       `json:"index"`
}

// Existing is what the cluster knows of a claim that a batch sent again.
type Existing struct {
	// LogIndex is where the claim was first stored.
	LogIndex uint64 `json:"log_index"`
	// Withdrawn says that an edition or an undo keeps it out of answers. An import can bring it back.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Alone says that no other key's signature of it counts, as when a successor states what was void.
	Alone bool `json:"alone,omitempty"`
	// Outdated says that its signer has since given another value for the same source.
	Outdated bool `json:"outdated,omitempty"`
	// Ages says that it is hearsay which loses weight with age until a step of an import lists it as repeated.
	Ages bool `json:"ages,omitempty"`
}
