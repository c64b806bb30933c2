package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/tracing"
)

// Write makes entries durable on a quorum and returns their outcomes. They must
// be normalised, validated and, where they are signed, verified. Each has its own
// outcome. They may end in several commands, but always reach the log in their
// order. Each administrative entry gets an audit record (an assertion.Act) that names the caller.
//
// Errors: ErrNoLeader, ErrOverloaded, ErrStopping, ErrRemoved, ErrDiverged, ErrDisk, ErrDiskSpace,
// ErrFormat, those of Read (nothing was proposed),
// ErrOutcomeUnknown (the entries may have taken effect up to some point; repeat the call).
func (n *Node) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	var needed uint16
	for _, e := range entries {
		needed = max(needed, assertion.FormatOf(e))
	}
	if err := n.catchUpWithFormat(ctx, needed); err != nil {
		return cluster.WriteResult{}, err
	}
	result, err := n.acts.Write(ctx, caller, entries)
	if err == nil {
		n.awaitJobs(ctx, entries, result.Index)
	}
	return result, err
}

// write appends entries to the log. Write reaches it through acts.Recorder, which first attaches an audit record
// to each administrative entry.
func (n *Node) write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	if erased := n.fsm.ErasedResults(entries); len(erased) > 0 {
		return n.writeUnerased(ctx, caller, entries, erased)
	}
	format := n.fsm.Format()
	if err := n.floor.Check(format); err != nil {
		return cluster.WriteResult{}, err
	}
	records, err := encodeEntries(entries, format)
	if err != nil {
		return cluster.WriteResult{}, err
	}
	ctx, span := tracing.Start(ctx, n.tracer, "write")
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.node", n.id), attribute.Int("stemedb.entries", len(entries)))
	}
	result, err := n.submit(ctx, caller, records, n.cfg.WriteTimeout)
	if err == nil && span.IsRecording() {
		span.SetAttributes(attribute.Int64("stemedb.index", int64(result.Index)))
	}
	endSpan(span, err)
	return result, err
}

// encodeEntries returns the records of entries, or ErrFormat if the given command format cannot hold one of them.
func encodeEntries(entries []assertion.Entry, format uint16) ([][]byte, error) {
	records := make([][]byte, len(entries))
	for i, e := range entries {
		if needs := assertion.FormatOf(e); needs > format { // what the log says, every member understands
			return nil, fmt.Errorf("%w: this %s needs format %d, the cluster writes %d", cluster.ErrFormat, sentKind(e), needs, format)
		}
		record, err := assertion.AppendEntry(nil, e)
		if err != nil {
			return nil, fmt.Errorf("encode entry %d, a %s: %w", i, e.Kind(), err)
		}
		records[i] = record
	}
	return records, nil
}

// sentKind is the kind of an entry as its sender knows it, without the admission around it.
func sentKind(e assertion.Entry) assertion.Kind {
	if admitted, ok := e.(*assertion.Admitted); ok {
		return admitted.Entry.Kind()
	}
	return e.Kind()
}

// submit runs encoded entries through the group commit. The timeout is for each log entry.
func (n *Node) submit(ctx context.Context, caller cluster.Caller, records [][]byte, timeout time.Duration) (cluster.WriteResult, error) {
	if err := errors.Join(n.checkServing(), n.disk.Err(), n.checkSpace(records)); err != nil {
		return cluster.WriteResult{}, err
	}
	return n.batcher.submitInOrder(ctx, splitWrite(caller, trace.SpanFromContext(ctx), records), timeout)
}
