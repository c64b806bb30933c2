package ingest

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/descriptions"
	"github.com/stemedb/stemedb/query"
)

// describe stores the description of a predicate, with the standing rules of a name that it takes over. They are
// copied here and not by the log, so that descriptions which are stored already, or are restored, keep their meaning.
//
// Nothing is copied for a write that is staged or wants no hints. That is how clients, also older ones, import
// exports and undo loads, and they could not be told of a copy. A job states the rules that it copies.
func (w *write) describe(asked *assertion.Predicate) (*v1.AssertResponse, error) {
	if w.Verbatim || w.Staged || w.NoHints || asked.Removed {
		return w.put(asked)
	}

	var prepared *descriptions.Write
	err := w.config.Engine.With(w.waitContext(), query.Options{}, func(r query.Reader) (err error) {
		prepared, err = descriptions.Prepare(asked, r.Descriptions)
		return err
	})
	if err != nil {
		return nil, err
	}

	answer, err := w.put(prepared.Description)
	if err != nil {
		return answer, err
	}
	answer.Warnings = append(prepared.Warnings, answer.Warnings...)
	return answer, nil
}
