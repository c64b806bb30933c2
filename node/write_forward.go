package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// committer encodes entries, groups them with those of other callers, and proposes each group here or forwards
// it to the leader.
//
// The entries of a write reach the log in their order. A write that does not fit into one log entry is split,
// and each part is proposed only after the one before it was applied. Nothing follows a part that has failed or
// has an unknown outcome, so what is stored is always a beginning of the write. A request that its caller has
// given up is not proposed any more. One that is already on its way goes on, and a large write that is repeated
// continues from there.
//
// A request is retried or forwarded only if it certainly was not proposed: after ErrNotLeader, an enqueue
// timeout or an unreachable peer. Nor was one proposed that is refused with ErrDisk or ErrDiskSpace. Every
// other failure is ErrOutcomeUnknown. The caller may repeat such a write, since claims are identified by their
// content.
type committer struct {
	*nodeInfo
	disk        *disk.Watch
	fsm         *fsm.FSM
	floor       *floor.Gate
	client      *transport.Client
	leaderWatch *broadcast

	consensus *consensusState
	identity  interface{ ClusterID() string }
	proposer  interface {
		proposeGroup(ctx context.Context, records [][]byte) (writeReply, error)
	}
	space interface{ checkSpace(records [][]byte) error }

	// Its own state.
	batcher *batcher
}

// commitGroup is the batcher's commit: it brings one group to the leader,
// wherever that is, and waits for the outcome.
func (c *committer) commitGroup(group []*writeRequest) writeReply {
	// A group gives up before its requests do, so that they learn whether it was
	// proposed. Only the transfer of a large record goes on, for the caller's next attempt.
	patience := c.cfg.WriteTimeout - c.cfg.WriteTimeout/5
	ctx, cancel := context.WithTimeout(c.ctx, timeToCommit(bytesIn(group), patience))
	defer cancel()
	ctx, unguard := c.disk.Guard(ctx)
	defer unguard()
	claims := recordsIn(group)
	c.metrics.batchClaims.Observe(float64(claims))
	ctx, span := c.groupSpan(ctx, group, claims)
	start := time.Now()
	reply := c.proposeOrForward(ctx, group, start.Add(patience))
	endSpan(span, reply.err)
	if reply.err == nil {
		c.metrics.commitSeconds.Observe(time.Since(start).Seconds())
	}
	return reply
}

// proposeOrForward proposes here or forwards, and repeats only while it is certain that
// nothing was proposed. It makes no new attempt after lastAttempt.
func (c *committer) proposeOrForward(ctx context.Context, group []*writeRequest, lastAttempt time.Time) writeReply {
	for {
		changed := c.leaderWatch.changed()
		wanted, records := stillWanted(group)
		if len(wanted) == 0 {
			return writeReply{err: errAbandoned}
		}
		reply, err := c.tryProposeOrForward(ctx, wanted, records)
		if err == nil {
			return reply
		}
		if !errors.Is(err, cluster.ErrNoLeader) {
			return writeReply{err: err}
		}
		// The leader is unknown, gone or changing: wait for news of it.
		if !awaitLeaderChange(ctx, changed) || time.Now().After(lastAttempt) {
			return writeReply{err: err}
		}
	}
}

// tryProposeOrForward tries once. Its error is ErrNoLeader exactly if the group was
// certainly not proposed and may be tried again.
func (c *committer) tryProposeOrForward(ctx context.Context, group []*writeRequest, records [][]byte) (writeReply, error) {
	if err := errors.Join(c.consensus.checkServing(), c.disk.Err()); err != nil {
		return writeReply{}, err
	}
	if c.consensus.State() == raft.Leader {
		return c.proposer.proposeGroup(ctx, records)
	}
	address, id, found := c.consensus.leadsAt()
	if !found {
		return writeReply{}, cluster.ErrNoLeader
	}
	leader := identity.NameOf(id)
	callers := traceForwarding(ctx, group, leader)
	ctx, done := c.consensus.whileLeads(ctx, id)
	defer done()
	request := transport.ForwardRequest{ClusterID: c.identity.ClusterID(), Callers: callers, Records: records}
	if allGathered(group) {
		request.GatheredBy = c.id
	}
	response, err := c.client.Forward(ctx, address, request)
	switch {
	case err == nil:
	case errors.Is(err, transport.ErrNotLeader), errors.Is(err, transport.ErrUnreachable):
		return writeReply{}, fmt.Errorf("%w: forward to %s: %w", cluster.ErrNoLeader, leader, err)
	default:
		return writeReply{}, fmt.Errorf("%w (at the leader %s)", err, leader)
	}
	if len(response.Results) != len(records) {
		return writeReply{}, fmt.Errorf("%w: the leader %s answered %d outcomes for %d entries", cluster.ErrOutcomeUnknown, leader, len(response.Results), len(records))
	}
	c.metrics.forwarded.Add(float64(len(records)))
	return writeReply{index: response.Index, results: response.Results}, nil
}

// write appends entries to the log. Write reaches it through acts.Recorder, which first attaches an audit record
// to each administrative entry.
func (c *committer) write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	if erased := c.fsm.ErasedResults(entries); len(erased) > 0 {
		return c.writeUnerased(ctx, caller, entries, erased)
	}
	format := c.fsm.Format()
	if err := c.floor.Check(format); err != nil {
		return cluster.WriteResult{}, err
	}
	records, err := encodeEntries(entries, format)
	if err != nil {
		return cluster.WriteResult{}, err
	}
	ctx, span := tracing.Start(ctx, c.tracer, "write")
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.node", c.id), attribute.Int("stemedb.entries", len(entries)))
	}
	result, err := c.submit(ctx, caller, records, c.cfg.WriteTimeout)
	if err == nil && span.IsRecording() {
		span.SetAttributes(attribute.Int64("stemedb.index", int64(result.Index)))
	}
	endSpan(span, err)
	return result, err
}

// encodeEntries returns the records of entries, or ErrFormat if the given cluster version cannot hold one of them.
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
func (c *committer) submit(ctx context.Context, caller cluster.Caller, records [][]byte, timeout time.Duration) (cluster.WriteResult, error) {
	if err := errors.Join(c.consensus.checkServing(), c.disk.Err(), c.space.checkSpace(records)); err != nil {
		return cluster.WriteResult{}, err
	}
	return c.batcher.submitInOrder(ctx, splitWrite(caller, trace.SpanFromContext(ctx), records), timeout)
}
