package ingest

import (
	"cmp"
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// setAlias stores one alias. If it repeats one that a load has made, it takes that over, so that no later load ends it.
// The log stores no repetition, so the alias is removed and set again, in one log entry.
func (w *write) setAlias(alias *assertion.Alias) (*v1.AssertResponse, error) {
	answer, err := w.put(alias)
	if err != nil || answer.Status != v1.StatusExists || alias.Removed || w.staged() {
		return answer, err
	}

	loaded := false
	err = w.config.Open.With(w.waitContext(), cluster.Consistency{Level: cluster.Local, MinIndex: answer.Index}, func(v View) (err error) {
		loaded, err = v.IsLoadedAlias(alias)
		return err
	})
	if err != nil || !loaded {
		return answer, err
	}

	removal := *alias
	removal.Removed, w.allOrNothing = true, true
	written, err := w.store([]assertion.Entry{&removal, alias})
	if err != nil {
		return nil, err
	}

	outcome := written.Results[1].Outcome
	if refusal := entryRefusal(alias, outcome); refusal != nil {
		return nil, refusal
	}
	answer.Status, answer.Index = status(outcome), written.Index
	return answer, nil
}

// AliasBatch sets and removes many aliases, in order. A line that is refused does not affect the others. Unlike
// setAlias, it takes over none from a load, since programs send whole files again, and a load repeats its own to get their warnings.
func (w *Writer) AliasBatch(ctx context.Context, req Request, lines []Line) (*v1.BatchResponse, error) {
	write, answer := w.begin(ctx, req), &v1.BatchResponse{Results: make([]v1.BatchResult, len(lines))}
	write.lines = len(lines)
	var entries []assertion.Entry
	var results []*v1.BatchResult
	for i, line := range lines {
		answer.Results[i].Line = line.Number
		alias, err := assertion.DecodeAliasJSON(line.Text)
		if err == nil {
			err = cmp.Or(write.mayStore(alias), w.validate(alias))
		}
		if err != nil {
			refuse(&answer.Results[i], fault.Of(err))
			continue
		}
		entries, results = append(entries, alias), append(results, &answer.Results[i])
	}
	if len(entries) == 0 {
		return answer, nil
	}
	written, err := write.store(entries)
	if err != nil {
		return nil, err
	}
	for i, outcome := range written.Results {
		if outcome.Refused != nil {
			refuse(results[i], fault.Of(outcome.Refused))
		} else if f := entryRefusal(entries[i], outcome.Outcome); f != nil {
			refuse(results[i], f)
		} else {
			results[i].Status = status(outcome.Outcome)
		}
	}
	answer.Index = written.Index
	write.warnOfAliases(written.Index, entries, results)
	return answer, nil
}
