package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const (
	conditionParameter = "unchanged_since"
	clusterParameter   = "cluster_id"
)

// UnchangedSince returns a Writer whose calls have a condition, and store all of their rows or none. The condition is
// that nothing has changed what this signer says for this source on their questions since a log index. Take that from
// a read or from a conditional write. With 0, the signer must have said nothing there. Other sources never conflict.
//
// If something has, the error wraps an *Error with the code v1.CodeChangedSince, whose Questions name it. A row that
// would be refused or quarantined, or would not count, fails the call too. A call takes v1.MaxConditionalClaims values.
func (w *Writer) UnchangedSince(index uint64) *Writer {
	conditional := *w
	conditional.unchangedSince = &index
	return &conditional
}

// InCluster returns a Writer that only one cluster takes writes from. Any other, such as a restored one,
// refuses them with v1.CodeHistoryMismatch.
func (w *Writer) InCluster(id string) *Writer {
	bound := *w
	bound.clusterID = id
	return &bound
}

// query returns the parameters of the writer's requests.
func (w *Writer) query() url.Values {
	query := url.Values{standingParameter: {"true"}}
	if w.unchangedSince != nil {
		query.Set(conditionParameter, strconv.FormatUint(*w.unchangedSince, 10))
	}
	if w.clusterID != "" {
		query.Set(clusterParameter, w.clusterID)
	}
	return query
}

// writeTogether stores the statements of a conditional call in one request.
func (w *Writer) writeTogether(ctx context.Context, statements []*statement) ([]Written, error) {
	var rows []int // of each line
	for row, s := range statements {
		for range s.claims {
			rows = append(rows, row)
		}
	}
	if len(rows) > v1.MaxConditionalClaims || len(nextRequest(statements)) < len(statements) {
		return nil, &assertion.Error{Code: assertion.CodeTooLarge, Fix: "split it into writes that need not be stored together",
			Detail: fmt.Sprintf("a conditional write takes %d values and %d KiB", v1.MaxConditionalClaims, v1.MaxConditionalBytes>>10)}
	}

	err := w.send(ctx, statements)
	if noteSlowerClocks(statements, rows, uncountedLines(err, len(rows))) {
		if _, err := redateBlocked(statements); err != nil {
			return nil, err
		}
		err = w.send(ctx, statements)
	}
	if lines := uncountedLines(err, len(rows)); len(lines) > 0 {
		row := rows[lines[0].Line-1]
		err = fmt.Errorf("row %d (%q, %q): %w", row, statements[row].template.Subject, statements[row].template.Predicate, err)
	}
	if err != nil {
		return nil, newWriteError(nil, err)
	}

	results := make([]Written, len(statements))
	for i, s := range statements {
		s.hashes = s.hashes[:len(s.claims)] // a first try was not stored
		results[i] = s.outcome()
		w.warn(ctx, &results[i])
	}
	return results, contradiction(statements, results)
}

// uncountedLines returns the lines that would not count, if that is why a request with so many lines was refused.
func uncountedLines(err error, sent int) []v1.UncountedLine {
	refusal, ok := errors.AsType[*Error](err)
	if !ok {
		return nil
	}

	for _, line := range refusal.Lines {
		if line.Line < 1 || line.Line > sent {
			return nil
		}
	}
	return refusal.Lines
}

// noteSlowerClocks gives statements the reasons of their lines, and reports whether later timestamps would remove all of those.
func noteSlowerClocks(statements []*statement, rows []int, lines []v1.UncountedLine) bool {
	for _, line := range lines {
		s := statements[rows[line.Line-1]]
		if s.dated || line.WhyNot.Reason != v1.ReasonSlowerClock {
			return false
		}
		s.result.WhyNot = cmp.Or(s.result.WhyNot, &line.WhyNot)
	}
	return len(lines) > 0
}
