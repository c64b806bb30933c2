package expiry

import (
	"context"
	"encoding/json"
	"log/slog"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// appliedLog is an ingest.Store, which has applied a write when it returns.
type appliedLog struct{ *indextest.Log }

func (appliedLog) WaitApplied(context.Context, uint64) error { return nil }

func newWriter(t *testing.T, log *indextest.Log) *ingest.Writer {
	return ingest.New(ingest.Config{
		Store:  appliedLog{log},
		Open:   func(ctx context.Context, c cluster.Consistency) (ingest.View, error) { return log.Read(ctx, c) },
		Engine: query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return log.Read(ctx, c) }, nil, nil),
		Now:    func() uint64 { return log.Clock }, Timeout: time.Minute, Stopping: t.Context(), Logger: slog.New(slog.DiscardHandler),
	})
}

// writeThin gives some entries to the thin twin, and returns those that the other one is to get. Claims go through
// package ingest, whose rules come before the log. A new claim that it leaves out is given to neither twin.
func (w *twins) writeThin(entries []assertion.Entry) (stored bool, taken []assertion.Entry) {
	var lines []ingest.Line
	for i, e := range entries {
		claim, ok := e.(*assertion.Assertion)
		if !ok {
			return w.Index.Write(entries...), entries
		}

		text, err := json.Marshal(claim)
		if err != nil {
			w.t.Fatal(err)
		}
		lines = append(lines, ingest.Line{Number: i + 1, Text: text})
	}

	next := w.Log.Entries + 1
	response, err := w.writer.AssertBatch(w.t.Context(), ingest.Request{NoHints: true}, lines)
	if err != nil {
		w.t.Fatal(err)
	}
	w.Log.Entries = next // even if nothing was proposed

	for i, result := range response.Results {
		leftOut := result.WhyNot != nil && result.WhyNot.Reason == v1.ReasonExpired
		if leftOut {
			w.leftOut++
		}
		if result.Status != v1.StatusRefused && (!leftOut || w.byHash[*result.Hash] != nil) {
			taken = append(taken, entries[i])
		}
	}

	first := response.Results[0].Status
	return first != v1.StatusRefused && first != v1.StatusExists, taken
}
