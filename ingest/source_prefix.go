package ingest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// statusesPerWrite keeps each write short, since a status needs two reads before it.
const statusesPerWrite = 250

// SetStatusUnder gives a status to every source whose name has a prefix so far. The log gets an ordinary entry for each,
// so a request that was cut short is completed by repeating it.
func (w *Writer) SetStatusUnder(ctx context.Context, req Request, prefix string, want assertion.SourceStatus) (*v1.AssertResponse, error) {
	answer, err := w.begin(ctx, req).sourcesUnder(prefix)
	if err != nil {
		return nil, err
	}

	var changes []*assertion.SourceStatus
	for _, source := range answer.Sources {
		if (source.Was == v1.SourceRetracted) != want.Retracted {
			changes = append(changes, &assertion.SourceStatus{Source: source.Hash, Retracted: want.Retracted, Reason: want.Reason})
		}
	}

	req.TimeLimit = nil // each part has its own
	for part := range slices.Chunk(changes, statusesPerWrite) {
		limited, cancel := context.WithTimeout(ctx, w.config.Timeout)
		answer.Index, err = w.begin(limited, req).setStatuses(part)
		cancel()
		if err != nil {
			return nil, err
		}
		answer.Status = v1.StatusCreated
	}
	return answer, nil
}

// setStatuses stores the statuses of some sources in one log entry.
func (w *write) setStatuses(statuses []*assertion.SourceStatus) (index uint64, _ error) {
	var entries []assertion.Entry
	for _, status := range statuses {
		if err := cmp.Or(w.mayStore(status), w.validate(status)); err != nil {
			return 0, err
		}
		if err := w.prepareStatus(status); err != nil {
			return 0, err
		}
		entries = append(entries, status)
	}

	w.allOrNothing = true
	written, err := w.store(entries)
	if err != nil {
		return 0, err
	}

	for i, result := range written.Results {
		if refusal := entryRefusal(entries[i], result.Outcome); refusal != nil {
			return 0, refusal
		}
	}
	return written.Index, nil
}

// sourcesUnder returns the response to a request that changes none of the sources with a prefix.
func (w *write) sourcesUnder(prefix string) (*v1.AssertResponse, error) {
	if prefix == "" { // as from "$FEED*" with a variable that is not set
		return nil, fault.Invalid("hash", "nothing stands before the *", "give a prefix such as forum/*")
	}

	answer := &v1.AssertResponse{Status: v1.StatusExists}
	err := w.config.Engine.With(w.waitContext(), query.Options{}, func(r query.Reader) (err error) {
		answer.Index = r.Index()
		answer.Sources, err = r.SourcesUnder(prefix, v1.MaxCoveredSources)
		return err
	})

	switch {
	case err != nil:
		return nil, err
	case len(answer.Sources) == 0:
		return nil, &fault.Error{Code: v1.CodeTargetNotFound, Field: "hash", Detail: fmt.Sprintf("no source has a name that begins with %.80q", prefix),
			Fix: "check the spelling; a source that claims cite only by its hash has no name"}
	case len(answer.Sources) > v1.MaxCoveredSources:
		return nil, fault.Invalid("hash", fmt.Sprintf("more than %d sources begin with %.80q", v1.MaxCoveredSources, prefix), "use several longer prefixes")
	}
	return answer, nil
}
