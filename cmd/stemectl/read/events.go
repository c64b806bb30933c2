package read

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
)

// isBookkeeping reports whether an event is one of StemeDB's own notes, which a person gets only with --verbose:
// a claim of an internal source, or a step that only holds the settings of an import or marks its end.
func isBookkeeping(e *v1.Event) bool {
	if step := e.ImportStep; step != nil {
		return step.Action == assertion.ImportAdded && len(step.Hashes) == 0
	}
	if e.Source != nil {
		return bookkeeping.IsSource(e.Source.Title)
	}
	return e.Assertion != nil && assertion.IsMatching(e.Assertion.Predicate)
}
