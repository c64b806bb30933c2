package v1

import "github.com/stemedb/stemedb/assertion"

// Act is an administrative act in the replicated log.
type Act struct {
	assertion.AuditEvent
	// Commit is its place in the log.
	Commit Commit `json:"commit"`
	// RestoredBy is set if the act was copied from a backup into the running cluster. It names the
	// API key that did so, on whose word the act rests.
	RestoredBy string `json:"restored_by,omitempty"`
}

// ActsResponse is a page of administrative acts.
type ActsResponse struct {
	// Acts are in the order of the log, newest first.
	Acts []Act `json:"acts"`
	// Waiting are the acts that the answering node keeps until the log can take them, which needs a
	// leader. The first page has all that match, newest first.
	Waiting []assertion.AuditEvent `json:"waiting,omitempty"`
	// NextCursor continues the list. It is absent on the last page.
	NextCursor string `json:"next_cursor,omitempty"`
	// Index is the log index of the state that was read.
	Index uint64 `json:"index"`
}
