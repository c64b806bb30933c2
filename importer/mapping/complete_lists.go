package mapping

import (
	"bytes"
	"encoding/json"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// A plain import withdraws nothing, so it signs the list in a cell as complete: "celery;soy" then drops the milk of
// last week's "celery;milk;soy". A writer's set is complete too, but no edition may retract that. A second mark tells them apart.

// metaCell is the name of that mark in source_metadata.
const metaCell = "stemedb:cell"

// MarkCompleteCell marks an unsigned claim as a value of a cell that has all of its source's values.
func MarkCompleteCell(a *assertion.Assertion) error {
	return editMetadata(a, func(fields map[string]json.RawMessage) {
		fields[assertion.MetaComplete], fields[metaCell] = json.RawMessage("true"), json.RawMessage("true")
	})
}

// UnmarkCompleteCell undoes MarkCompleteCell, and leaves any other claim as it is.
func UnmarkCompleteCell(a *assertion.Assertion) error {
	if !isCompleteCell(a) {
		return nil
	}
	return editMetadata(a, func(fields map[string]json.RawMessage) {
		delete(fields, assertion.MetaComplete)
		delete(fields, metaCell)
	})
}

// WasSet reports whether a claim gives a value that a writer has set, and that no table has given.
func WasSet(a *assertion.Assertion) bool { return a.SetsValue() && !isCompleteCell(a) }

func isCompleteCell(a *assertion.Assertion) bool {
	return bytes.Contains(a.SourceMetadata, []byte(`"`+metaCell+`":`))
}

func editMetadata(a *assertion.Assertion, edit func(map[string]json.RawMessage)) (err error) {
	fields := map[string]json.RawMessage{}
	if len(a.SourceMetadata) > 0 {
		if err := json.Unmarshal(a.SourceMetadata, &fields); err != nil {
			return fmt.Errorf("read the source_metadata of a list: %w", err)
		}
	}

	edit(fields)
	if len(fields) == 0 {
		a.SourceMetadata = nil
		return nil
	}

	a.SourceMetadata, err = json.Marshal(fields)
	if err != nil {
		return err
	}
	return a.Normalize()
}
