package ingest

import (
	"cmp"
	"context"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// AliasBatch sets and removes many aliases, in order. A line that is refused does not affect the others.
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
