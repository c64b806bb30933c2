package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel/attribute"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/internal/tracing"
)

// Read returns a view of the state that satisfies c. The caller closes it.
//
// Errors: ErrNoLeader or ErrTooStale if freshness could not be proved in time, ErrBehind at once
// if this node is too far behind to try,
// ErrRecovering if a Local one may be older than what this node has served, or if it has
// less than it promised or data of a command format below the floor,
// ErrDisk if this node is cut off for its disk, ErrMinIndex if the wanted
// index was not applied in time, ErrBeyondLog if After is not committed, ErrFutureState if KnownAt lies ahead, ErrRemoved,
// ErrDiverged, ErrFailed if the state is damaged; those of Write if KnownAt or Receipt needs an entry.
func (n *Node) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	if err := n.checkServing(); err != nil {
		return nil, err
	}
	if err := n.oldDataErr(); err != nil {
		return nil, err
	}
	ctx, cancel := timing.Timeout(ctx, n.cfg.ReadTimeout)
	defer cancel()
	ctx, span := tracing.Start(ctx, n.tracer, "consistency")
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.node", n.id), attribute.String("stemedb.consistency", c.Level.String()))
	}
	view, err := n.readAt(ctx, c)
	endSpan(span, err)
	if err != nil {
		return nil, err
	}
	if err := n.floor.Check(view.Format()); err != nil { // the state was empty when the read began
		return nil, errors.Join(err, view.Close())
	}
	return view, nil
}

// ReadAccess is a Local read that also works below the floor. It is only for finding out who may
// make a request, because requests about the cluster need an API key there too.
func (n *Node) ReadAccess(ctx context.Context) (*index.View, error) {
	if err := n.checkServing(); err != nil {
		return nil, err
	}
	ctx, cancel := timing.Timeout(ctx, n.cfg.ReadTimeout)
	defer cancel()
	return n.readAt(ctx, cluster.Consistency{Level: cluster.Local})
}

// readAt is Read in its time and span.
func (n *Node) readAt(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	want, err := n.freshIndex(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := n.checkCommitted(ctx, c.After, want); err != nil {
		return nil, err
	}
	if want > n.fsm.AppliedIndex() {
		if needed, sole := n.soleMemberReadIndex(); sole {
			want = min(want, max(needed, c.After))
		}
	}
	open := n.viewAt
	if c.Receipt {
		open = n.viewWithOwnKey
	}
	view, err := open(ctx, max(want, c.MinIndex, n.heardErasure.Load()))
	if errors.Is(err, cluster.ErrMinIndex) && c.Level == cluster.Linearizable {
		// A reader may be waiting for the next entry, whose index it can know.
		if end := n.fsm.AppliedIndex(); end >= want && c.MinIndex > end+1 {
			return nil, fmt.Errorf("%w: the log ends at %d, the read wants %d", cluster.ErrMinIndexBeyondLog, end, c.MinIndex)
		}
	}
	if err != nil || c.KnownAt == nil {
		return view, err
	}
	ctx, span := tracing.Start(ctx, n.tracer, "known state")
	view, err = n.readKnown(ctx, view, *c.KnownAt)
	endSpan(span, err)
	return view, err
}

// checkCommitted tells a log index that this node has yet to apply from one that the
// cluster does not have. It asks the leader only about an index above a known one.
func (n *Node) checkCommitted(ctx context.Context, index, known uint64) error {
	if index <= max(known, n.fsm.AppliedIndex()) {
		return nil
	}
	end, err := n.freshIndex(ctx, cluster.Consistency{})
	if err == nil && index > end {
		return fmt.Errorf("%w: it has the index %d, and the log ends at %d", cluster.ErrBeyondLog, index, end)
	}
	return err
}

// viewAt opens a view once this node has applied a log index.
func (n *Node) viewAt(ctx context.Context, want uint64) (*index.View, error) {
	if want > n.fsm.AppliedIndex() {
		wait, span := tracing.Start(ctx, n.tracer, "wait for apply")
		err := n.fsm.WaitApplied(wait, want)
		endSpan(span, err)
		if err != nil {
			if n.fsm.Failed() != nil {
				return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, n.fsm.Failed())
			}
			return nil, fmt.Errorf("%w: it has applied %d, the read wants %d (%w)", cluster.ErrMinIndex, n.fsm.AppliedIndex(), want, err)
		}
	}
	view, err := n.fsm.View()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return view, nil
}

// Signers returns who has signed an entry, as far as this node has applied the
// log; nobody if it is not there. ErrRecovering as for Read, ErrFailed if the state
// is damaged.
func (n *Node) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	if err := n.recovering(); err != nil {
		return nil, err
	}
	signers, err := n.fsm.Signers(e)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return signers, nil
}

// WaitApplied waits until this node has applied a log index. ErrMinIndex if ctx
// ends first, ErrFailed if the state is damaged.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	view, err := n.viewAt(ctx, index)
	if err != nil {
		return err
	}
	return view.Close()
}

// freshIndex returns the log index that proves the wanted freshness.
func (n *Node) freshIndex(ctx context.Context, c cluster.Consistency) (uint64, error) {
	if c.Level == cluster.Local || n.cfg.NoReadIndex {
		return 0, n.recovering()
	}
	if err := n.checkLogComplete(); err != nil {
		return 0, err
	}
	if err := n.disk.Err(); err != nil { // this node is cut off from the leader
		return 0, err
	}
	ctx, span := tracing.Start(ctx, n.tracer, "read index")
	index, err := n.provenIndex(ctx, c)
	endSpan(span, err)
	return index, err
}

func (n *Node) provenIndex(ctx context.Context, c cluster.Consistency) (uint64, error) {
	if index, ok := n.soleVoterReadIndex(); ok {
		return index, nil
	}
	if c.Level != cluster.Bounded {
		return n.newReadIndex(ctx)
	}
	if own := n.lag.reads.Read(); own.Proven && own.Lag < c.MaxStale {
		return 0, nil // what is applied is fresh enough
	}
	if index, ok := n.reads.remembered(c.MaxStale); ok && (index <= n.fsm.AppliedIndex() || n.Behind() == nil) {
		return index, nil
	}
	index, err := n.newReadIndex(ctx)
	if err != nil {
		return 0, errors.Join(cluster.ErrTooStale, err)
	}
	return index, nil
}

// newReadIndex waits for the next round, unless this node is too far behind to use its result.
func (n *Node) newReadIndex(ctx context.Context) (uint64, error) {
	if err := n.lag.refusal(ctx); err != nil {
		return 0, err
	}
	return n.reads.wait(ctx)
}

// maxAhead is how far a past state may lie ahead of the node's clock: the
// second that has just begun, and what clocks differ by.
const maxAhead = 2

// readKnown makes a view show the state as it was committed at a time. What was
// known then is final only when the log's time has passed it, since an entry
// may still be committed at that very second; if the log stands still, an entry
// that only says what time it is moves it on.
func (n *Node) readKnown(ctx context.Context, view *index.View, at uint64) (*index.View, error) {
	ticked := false
	for view.Applied().CommittedAt <= at {
		closed := view.Close()
		if closed != nil {
			return nil, closed
		}
		if now := n.unixNow(); at >= now+maxAhead {
			return nil, fmt.Errorf("%w: %d, and it is %d", cluster.ErrFutureState, at, now)
		}
		if err := n.waitForSecond(ctx, at, ticked); err != nil {
			return nil, err
		}
		ticked = true
		result, err := n.Write(ctx, cluster.Caller{}, &assertion.Clock{})
		if err != nil {
			return nil, err
		}
		if view, err = n.viewAt(ctx, result.Index); err != nil {
			return nil, err
		}
	}
	view.KnownAt(at)
	return view, nil
}

// waitForSecond waits until the second at is over, as this node knows the time. With again it waits a little in
// any case, because the leader's clock has turned out to be behind.
func (n *Node) waitForSecond(ctx context.Context, at uint64, again bool) error {
	left := time.Unix(int64(at)+1, 0).Sub(n.commonTime())
	if again {
		left = max(left, 10*routeRetry)
	}
	if left <= 0 {
		return nil
	}
	if err := timing.Sleep(ctx, left); err != nil {
		return fmt.Errorf("%w: the second %d has not passed at the leader yet (%w)", cluster.ErrFutureState, at, err)
	}
	return nil
}
