package v1

import "github.com/stemedb/stemedb/assertion"

// MaxEraseTargets bounds the hashes, sources and subjects of one EraseRequest together.
const MaxEraseTargets = 500

// EraseRequest is the body of POST /v1/erasures. It names what to erase: 1 to MaxEraseTargets
// hashes, sources and subjects in all, or else texts.
//
//schema:closed
type EraseRequest struct {
	// Hashes are claims to erase.
	Hashes []assertion.Hash `json:"hashes,omitempty"`
	// Sources are sources that lose their URI, title and text. Their claims stay.
	Sources []assertion.Hash `json:"sources,omitempty"`
	// Subjects are names to erase, with their aliases and whatever mentions them. One that ends in /*,
	// or is the scope of an API key with a *, is a prefix: all that belongs to it is erased, but neither other names nor mentions.
	Subjects []string `json:"subjects,omitempty"`
	// Prefix keeps the erasure of names to one team. It ends in /, or is the scope of an API key. Each name then stands
	// for the subject with this prefix, and without the prefix it is a mention only in the team's records.
	Prefix string `json:"prefix,omitempty" constraint:"minLength=1"`
	// Texts erases old passages and the claims that were extracted from them. It blocks nothing.
	Texts *OldTexts `json:"texts,omitempty"`
	// Reason is kept permanently, so it must not contain a name. It is required unless DryRun is
	// set.
	Reason string `json:"reason,omitempty"`
	// DryRun only reports what would be erased.
	DryRun bool `json:"dry_run,omitempty"`
}

// OldTexts selects passages by when the cluster stored them, whatever date they were given.
//
//schema:closed
type OldTexts struct {
	// OlderThanSeconds is how long ago a passage must have been stored.
	OlderThanSeconds uint64 `json:"older_than_seconds" constraint:"minimum=1"`
	// Prefix keeps the erasure to the texts under it. It ends in /, or is the scope of an API key.
	Prefix string `json:"prefix,omitempty" constraint:"minLength=1"`
}

// EraseResponse says what was erased, or would be. Each list has at most 100 names.
type EraseResponse struct {
	// ID is absent if nothing was written.
	ID     string `json:"id,omitempty"`
	DryRun bool   `json:"dry_run,omitempty"`
	// Claims counts all erased claims.
	Claims int `json:"claims"`
	// Mentions is how many of the claims are on other subjects, and mention a name or were extracted from an erased passage.
	Mentions int `json:"mentions"`
	// Passages is how many of the claims are passages, if old texts were asked for.
	Passages int `json:"passages,omitempty"`
	// Unknown counts the hashes that match no stored claim. They are erased only on a cluster where claims have
	// expired, so that a restore does not bring such a claim back.
	Unknown int `json:"unknown,omitempty"`
	// ExpiredUntil is the date up to which the erasure also covers claims that had expired, and which it cannot list.
	// It is absent from a dry run.
	ExpiredUntil uint64 `json:"expired_until,omitempty"`
	// Entries counts the other entries that are removed or blanked, by kind. Its key expiry counts the prefixes that the
	// setting of expiry loses.
	Entries map[string]int `json:"entries"`
	// Subjects are the subjects that lose all their claims.
	Subjects []string `json:"subjects,omitempty"`
	// Affected are the subjects that lose only some claims.
	Affected []string `json:"affected,omitempty"`
	// Kept are names that stay although they may mean the same person.
	Kept []string `json:"kept,omitempty"`
	// Rows are rows of matched records that lose a label with one of the names, and keep their other cells.
	// To erase such a row, give its key as a subject. Kept has these keys too.
	Rows []LabelledRow `json:"rows,omitempty"`
	// UnlistedRows counts those that did not fit into the list.
	UnlistedRows int `json:"unlisted_rows,omitempty"`
	// Earlier is the last erasure with the same reason that did some of this request's work. It is set only if
	// nothing is left to erase, as after a retry, and never for old texts.
	Earlier *Erasure `json:"earlier,omitempty"`
	// Index is a log index at which the erasure is complete.
	Index uint64 `json:"index"`
}

// ErasuresResponse answers GET /v1/erasures with all erasures, oldest first.
type ErasuresResponse struct {
	Erasures []Erasure `json:"erasures"`
	Index    uint64    `json:"index"`
}

// Erasure is the record of one erasure. Its commit is that of its last part.
type Erasure struct {
	ID     string `json:"id"`
	Reason string `json:"reason"`
	// By is the id of the admin API key, or "operator" on a cluster without API keys.
	By      string `json:"by"`
	Claims  int    `json:"claims"`
	Entries int    `json:"entries"`
	Commit
}

// ErasureEvent tells readers of the feed which of their copies to erase.
type ErasureEvent struct {
	ID     string           `json:"id"`
	Claims []assertion.Hash `json:"claims,omitempty"`
	// Beside has one claim that stays for each question of the erased claims, if any does. The answers to those
	// questions may have changed.
	Beside []assertion.Hash `json:"beside,omitempty"`
	// Positions are the positions of other events that were removed or blanked.
	Positions []string `json:"positions,omitempty"`
	// ExpiredUntil is set if the erasure also covers claims that had expired, whose hashes it cannot list. A copy then
	// deletes all its claims that are dated up to this time, in Unix seconds, and reads them again.
	ExpiredUntil uint64 `json:"expired_until,omitempty"`
}
