package v1

import "github.com/stemedb/stemedb/assertion"

// MaxEraseTargets bounds the hashes, sources and subjects of one EraseRequest together.
const MaxEraseTargets = 500

// EraseRequest is the body of POST /v1/erasures. It needs at least one hash, source or subject.
type EraseRequest struct {
	// Hashes are claims to erase.
	Hashes []assertion.Hash `json:"hashes,omitempty"`
	// Sources lose their URI, title and text; their claims stay.
	Sources []assertion.Hash `json:"sources,omitempty"`
	// Subjects are names to erase, with their aliases and whatever mentions them.
	Subjects []string `json:"subjects,omitempty"`
	// Reason is kept for good, so it must not contain a name. A dry run needs none.
	Reason string `json:"reason,omitempty"`
	// DryRun only reports what would be erased.
	DryRun bool `json:"dry_run,omitempty"`
}

// EraseResponse says what was erased, or would be. Each list has at most 100 names.
type EraseResponse struct {
	// ID is absent if nothing was written.
	ID     string `json:"id,omitempty"`
	DryRun bool   `json:"dry_run,omitempty"`
	// Claims counts all claims, Mentions those on other subjects that mention a name.
	Claims   int `json:"claims"`
	Mentions int `json:"mentions"`
	// Entries counts the other entries that are removed or blanked, by kind.
	Entries map[string]int `json:"entries"`
	// Subjects lose all their claims, Affected subjects only some.
	Subjects []string `json:"subjects,omitempty"`
	Affected []string `json:"affected,omitempty"`
	// Kept are names that stay although they may mean the same person.
	Kept []string `json:"kept,omitempty"`
	// Index is a log index at which the erasure is complete.
	Index uint64 `json:"index"`
}

// ErasuresResponse answers GET /v1/erasures, oldest first.
type ErasuresResponse struct {
	Erasures []Erasure `json:"erasures"`
	Index    uint64    `json:"index"`
}

// Erasure is the record of one erasure. Its commit is that of its last part.
type Erasure struct {
	ID     string `json:"id"`
	Reason string `json:"reason"`
	// By is the id of the admin API key, or "operator" on a cluster without keys.
	By      string `json:"by"`
	Claims  int    `json:"claims"`
	Entries int    `json:"entries"`
	Commit
}

// ErasureEvent tells readers of the feed which of their copies to erase.
type ErasureEvent struct {
	ID     string           `json:"id"`
	Claims []assertion.Hash `json:"claims,omitempty"`
	// Positions are those of other events that were removed or blanked.
	Positions []string `json:"positions,omitempty"`
}
