package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.opentelemetry.io/otel/attribute"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/health"
)

// reader opens views of the state that are as fresh as their callers ask.
//
// A linearizable read on any node uses a read index that it shares with concurrent reads, a read with bounded
// staleness uses a remembered one, and a local read uses none. With min_index a client reads its own writes. A
// read writes only if it needs the node's key in the log, or needs the log's time to move on.
type reader struct {
	*nodeInfo
	disk  *disk.Watch
	fsm   *fsm.FSM
	floor *floor.Gate
	key   ed25519.PrivateKey

	consensus *consensusState
	storage   interface{ oldDataErr() error }
	writer    interface {
		Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	}
	readIndex interface {
		soleMemberReadIndex() (index uint64, sole bool)
		soleVoterReadIndex() (uint64, bool)
	}
	readRounds interface {
		remembered(maxStale time.Duration) (uint64, bool)
		wait(ctx context.Context) (uint64, error)
	}
	replayer interface {
		checkLogComplete() error
		newestHeardErasure() uint64
		recovering() error
	}
	lag interface {
		behind() error
		measured() health.Reading
		behindForRead(ctx context.Context) error
	}
	clock interface {
		commonTime() time.Time
		unixNow() uint64
		checkCommitTime(view *index.View, at uint64) error
	}
}

// Read is Node.Read, which lists the errors.
func (r *reader) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	if err := r.consensus.checkServing(); err != nil {
		return nil, err
	}
	if err := r.storage.oldDataErr(); err != nil {
		return nil, err
	}
	ctx, cancel := timing.Timeout(ctx, r.cfg.ReadTimeout)
	defer cancel()
	ctx, span := tracing.Start(ctx, r.tracer, "consistency")
	if span.IsRecording() {
		span.SetAttributes(attribute.String("stemedb.node", r.id), attribute.String("stemedb.consistency", c.Level.String()))
	}
	view, err := r.readAt(ctx, c)
	endSpan(span, err)
	if err != nil {
		return nil, err
	}
	if err := r.floor.Check(view.Format()); err != nil { // the state was empty when the read began
		return nil, errors.Join(err, view.Close())
	}
	return view, nil
}

// ReadAccess is a Local read that also works below the floor. It is only for finding out who may
// make a request, because requests about the cluster need an API key there too. It never waits for the log,
// not even for an erasure that this node lacks: no content is shown from the view, and all requests queue behind it.
func (r *reader) ReadAccess(ctx context.Context) (*index.View, error) {
	if err := r.consensus.checkServing(); err != nil {
		return nil, err
	}
	if err := r.replayer.recovering(); err != nil {
		return nil, err
	}
	return r.viewAt(ctx, 0)
}

// readAt is Read in its time and span.
func (r *reader) readAt(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	want, err := r.freshIndex(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := r.checkCommitted(ctx, c.After, want); err != nil {
		return nil, err
	}
	if want > r.fsm.AppliedIndex() {
		if needed, sole := r.readIndex.soleMemberReadIndex(); sole {
			want = min(want, max(needed, c.After))
		}
	}
	open := r.viewAt
	if c.Receipt {
		open = r.viewWithOwnKey
	}
	view, err := open(ctx, max(want, c.MinIndex, r.replayer.newestHeardErasure()))
	if errors.Is(err, cluster.ErrMinIndex) && c.Level == cluster.Linearizable {
		// A reader may be waiting for the next entry, whose index it can know.
		if end := r.fsm.AppliedIndex(); end >= want && c.MinIndex > end+1 {
			return nil, fmt.Errorf("%w: the log ends at %d, the read wants %d", cluster.ErrMinIndexBeyondLog, end, c.MinIndex)
		}
	}
	if err != nil {
		return nil, err
	}
	if err := view.SkippedRanges().Check(c.MinIndex, c.After); err != nil {
		return nil, errors.Join(err, view.Close())
	}
	if c.Since != 0 {
		if err := r.clock.checkCommitTime(view, c.Since); err != nil {
			return nil, errors.Join(err, view.Close())
		}
	}
	if c.KnownAt == nil {
		return view, nil
	}
	ctx, span := tracing.Start(ctx, r.tracer, "known state")
	view, err = r.readKnown(ctx, view, *c.KnownAt)
	endSpan(span, err)
	return view, err
}

// checkCommitted tells a log index that this node has yet to apply from one that the
// cluster does not have. It asks the leader only about an index above a known one.
func (r *reader) checkCommitted(ctx context.Context, index, known uint64) error {
	if index <= max(known, r.fsm.AppliedIndex()) {
		return nil
	}
	end, err := r.freshIndex(ctx, cluster.Consistency{})
	if err == nil && index > end {
		return fmt.Errorf("%w: it has the index %d, and the log ends at %d", cluster.ErrNotInLog, index, end)
	}
	return err
}

// viewAt opens a view once this node has applied a log index.
func (r *reader) viewAt(ctx context.Context, want uint64) (*index.View, error) {
	if want > r.fsm.AppliedIndex() {
		wait, span := tracing.Start(ctx, r.tracer, "wait for apply")
		err := r.fsm.WaitApplied(wait, want)
		endSpan(span, err)
		if err != nil {
			if r.fsm.Failed() != nil {
				return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, r.fsm.Failed())
			}
			return nil, fmt.Errorf("%w: it has applied %d, the read wants %d (%w)", cluster.ErrMinIndex, r.fsm.AppliedIndex(), want, err)
		}
	}
	view, err := r.fsm.View()
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return view, nil
}

// Signers returns who has signed an entry, as far as this node has applied the
// log; nobody if it is not there. ErrRecovering as for Read, ErrFailed if the state
// is damaged.
func (r *reader) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	if err := r.replayer.recovering(); err != nil {
		return nil, err
	}
	signers, err := r.fsm.Signers(e)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	return signers, nil
}

// WaitApplied waits until this node has applied a log index. ErrMinIndex if ctx
// ends first, ErrFailed if the state is damaged.
func (r *reader) WaitApplied(ctx context.Context, index uint64) error {
	view, err := r.viewAt(ctx, index)
	if err != nil {
		return err
	}
	return view.Close()
}

// freshIndex returns the log index that proves the wanted freshness.
func (r *reader) freshIndex(ctx context.Context, c cluster.Consistency) (uint64, error) {
	if c.Level == cluster.Local || r.cfg.NoReadIndex {
		return 0, r.replayer.recovering()
	}
	if err := r.replayer.checkLogComplete(); err != nil {
		return 0, err
	}
	if err := r.disk.Err(); err != nil { // this node is cut off from the leader
		return 0, err
	}
	ctx, span := tracing.Start(ctx, r.tracer, "read index")
	index, err := r.provenIndex(ctx, c)
	endSpan(span, err)
	return index, err
}

func (r *reader) provenIndex(ctx context.Context, c cluster.Consistency) (uint64, error) {
	if index, ok := r.readIndex.soleVoterReadIndex(); ok {
		return index, nil
	}
	if c.Level != cluster.Bounded {
		return r.newReadIndex(ctx)
	}
	if own := r.lag.measured(); own.Proven && own.Lag < c.MaxStale {
		return 0, nil // what is applied is fresh enough
	}
	if index, ok := r.readRounds.remembered(c.MaxStale); ok && (index <= r.fsm.AppliedIndex() || r.lag.behind() == nil) {
		return index, nil
	}
	index, err := r.newReadIndex(ctx)
	if err != nil {
		return 0, errors.Join(cluster.ErrTooStale, err)
	}
	return index, nil
}

// newReadIndex waits for the next round, unless this node is too far behind to use its result.
func (r *reader) newReadIndex(ctx context.Context) (uint64, error) {
	if err := r.lag.behindForRead(ctx); err != nil {
		return 0, err
	}
	return r.readRounds.wait(ctx)
}

// maxAhead is how far a past state may lie ahead of the node's clock: the
// second that has just begun, and what clocks differ by.
const maxAhead = 2

// readKnown makes a view show the state as it was committed at a time. What was
// known then is final only when the log's time has passed it, since an entry
// may still be committed at that very second; if the log stands still, an entry
// that only says what time it is moves it on.
func (r *reader) readKnown(ctx context.Context, view *index.View, at uint64) (*index.View, error) {
	for ticked := false; ; ticked = true {
		if err := r.clock.checkCommitTime(view, at); err != nil {
			return nil, errors.Join(err, view.Close())
		}
		if view.Applied().CommittedAt > at {
			break
		}

		closed := view.Close()
		if closed != nil {
			return nil, closed
		}
		if now := r.clock.unixNow(); at >= now+maxAhead {
			return nil, fmt.Errorf("%w: %d, and it is %d", cluster.ErrFutureState, at, now)
		}
		if err := r.waitForSecond(ctx, at, ticked); err != nil {
			return nil, err
		}
		result, err := r.writer.Write(ctx, cluster.Caller{}, &assertion.Clock{})
		if err != nil {
			return nil, err
		}
		if view, err = r.viewAt(ctx, result.Index); err != nil {
			return nil, err
		}
	}
	view.KnownAt(at)
	return view, nil
}

// waitForSecond waits until the second at is over, as this node knows the time. With again it waits a little in
// any case, because the leader's clock has turned out to be behind.
func (r *reader) waitForSecond(ctx context.Context, at uint64, again bool) error {
	left := time.Unix(int64(at)+1, 0).Sub(r.clock.commonTime())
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

// viewWithOwnKey is viewAt for a state that lists the node's key. It writes the key if it
// has to: a node answers reads before it is ready, and a receipt by a key that the
// cluster does not list looks forged.
func (r *reader) viewWithOwnKey(ctx context.Context, want uint64) (*index.View, error) {
	view, err := r.viewAt(ctx, want)
	if err != nil {
		return nil, err
	}
	own := assertion.NodeKey{NodeID: r.id, Key: assertion.AgentOf(r.key)}
	keys, err := view.NodeKeys()
	if slices.ContainsFunc(keys, func(k assertion.Recorded[*assertion.NodeKey]) bool { return *k.Entry == own }) {
		return view, nil
	}
	if err := errors.Join(err, view.Close()); err != nil {
		return nil, err
	}
	result, err := r.writer.Write(ctx, cluster.Caller{}, &own)
	if err != nil {
		return nil, fmt.Errorf("register this node's key for receipts: %w", err)
	}
	r.log.Info("registered the key for receipts", "key", own.Key)
	return r.viewAt(ctx, result.Index)
}
