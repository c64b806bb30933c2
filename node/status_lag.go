package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/transport"
)

// renewRetry is the pause after a renewal that has failed, unless there is news of a leader.
const renewRetry = 100 * time.Millisecond

// lagWatch keeps the node's measure of its own lag current, by asking for a read index about once
// a second. That writes nothing to the log. The lag is the age of the newest read index that the node has
// applied. Beyond a limit the node is not ready, and refuses reads that need a new one.
type lagWatch struct {
	*nodeInfo
	disk        *disk.Watch
	fsm         *fsm.FSM
	floor       *floor.Gate
	roster      *health.Roster
	leaderWatch *broadcast

	consensus *consensusState
	life      interface{ isStopping() bool }
	removal   interface{ err() error }
	replayer  interface{ recovering() error }
	links     interface{ problem() string }
	readIndex interface {
		soleVoterReadIndex() (uint64, bool)
		tryReadIndex(ctx context.Context, renewal renewer) (uint64, error)
	}

	// Its own state.
	reads *health.Meter
	// commits measures a leader in the same way, by how soon the end of its log is committed. A
	// leader whose entries reach nobody still hands out read indexes, which all nodes have applied.
	commits *health.Meter
	// leaderless is when a renewal last found no leader.
	leaderless atomic.Pointer[time.Time]
	// missing says that the leader's view lacks a member. Only run uses it.
	missing bool
}

// startMeters begins to measure. The lag counts from now until a read index has been applied.
func (w *lagWatch) startMeters() {
	limit := w.lagLimit()
	w.reads = health.NewMeter(health.MeterConfig{Limit: limit, Timeout: w.cfg.ReadTimeout, Applied: w.fsm.AppliedIndex, Now: time.Now})
	w.commits = health.NewMeter(health.MeterConfig{Limit: limit, Timeout: limit, Applied: w.consensus.CommitIndex, Now: time.Now})
}

// measured is the lag as the renewals have shown it, without the exceptions that read makes for a sole voter.
func (w *lagWatch) measured() health.Reading { return w.reads.Read() }

// run renews the read index until the node stops.
func (w *lagWatch) run() {
	if w.cfg.Alone {
		return
	}
	for w.ctx.Err() == nil {
		changed := w.leaderWatch.changed()
		asked := w.reads.Asking()
		w.commits.Obtained(asked, w.toCommit())
		troubled := w.selfReport().Problem != ""
		w.missing = false
		index, err := w.renew()
		if err == nil {
			w.reads.Obtained(asked, index)
			w.awaitRenewal(asked, troubled)
			continue
		}
		if w.consensus.knownLeader() == "" {
			w.leaderless.Store(new(time.Now()))
		}
		select {
		case <-changed:
		case <-time.After(renewRetry):
		case <-w.ctx.Done():
		}
	}
}

// renew makes one attempt to get a read index.
func (w *lagWatch) renew() (uint64, error) {
	if err := errors.Join(w.removal.err(), w.disk.Err()); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(w.ctx, min(w.cfg.ReadTimeout, w.lagLimit()))
	defer cancel()
	return w.readIndex.tryReadIndex(ctx, w)
}

// toCommit is the end of the log if this node leads, and otherwise 0.
func (w *lagWatch) toCommit() uint64 {
	if !w.consensus.leads() {
		return 0
	}
	return w.consensus.LastIndex()
}

// noteView takes what the leader has said of the members in its answer to a renewal.
func (w *lagWatch) noteView(leader string, answer transport.ReadIndexResponse) {
	w.roster.Relayed(leader, answer.Members)
	w.missing = slices.ContainsFunc(answer.Members, func(m cluster.MemberHealth) bool { return !m.Reachable })
}

// awaitRenewal waits for the next renewal, and shows the meter each read index as soon as it is applied.
// Good news travels sooner: a node whose trouble has ended renews at once, and the return of a
// missing member is looked for as often as nodes report.
func (w *lagWatch) awaitRenewal(asked time.Time, troubled bool) {
	interval := health.RenewInterval
	if w.missing {
		interval = min(interval, w.cfg.SyncInterval)
	}
	ctx, cancel := context.WithDeadline(w.ctx, asked.Add(interval))
	defer cancel()
	for {
		index, pending := w.reads.Awaited()
		if !pending || w.fsm.WaitApplied(ctx, index) != nil {
			break
		}
	}
	if troubled && w.selfReport().Problem == "" {
		return
	}
	<-ctx.Done()
}

// selfReport is what this node tells the others of itself.
func (w *lagWatch) selfReport() cluster.SelfReport {
	reading := w.read()
	standing := cluster.SelfReport{Measured: true, Lag: reading.Lag}
	switch {
	case w.life.isStopping():
		standing.Problem = health.Stopping
	case w.disk.Err() != nil:
		standing.Problem = health.DiskTrouble
	case w.consensus.checkServing() != nil:
		standing.Problem = health.Barred
	case w.floor.HasOldData():
		standing.Problem = health.OldFormat
	case w.replayer.recovering() != nil:
		standing.Problem = health.Recovering
	case reading.Behind || !reading.Proven:
		standing.Problem = health.Behind
	case !w.cfg.Alone && w.consensus.leads() && w.commits.Read().Behind:
		standing.Problem = health.CannotCommit
	default:
		standing.Problem = w.links.problem()
	}
	return standing
}

// delay is how far this node is behind, as the metrics show it.
func (w *lagWatch) delay() time.Duration { return w.read().Delay }

// behindOrUnproven says why this node's lag keeps it from being ready, if it does.
func (w *lagWatch) behindOrUnproven() error {
	if err := w.behind(); err != nil {
		return err
	}
	if !w.read().Proven {
		return errors.New("the node has not caught up with a leader since it started")
	}
	return nil
}

// read returns the node's measure. A node that runs alone has nobody to lag behind.
func (w *lagWatch) read() health.Reading {
	if w.cfg.Alone {
		return health.Reading{Proven: true}
	}
	reading := w.reads.Read()
	if reading.Proven && !reading.Behind {
		return reading
	}
	if _, sole := w.readIndex.soleVoterReadIndex(); sole { // it has only just started, or was suspended
		return health.Reading{Proven: true}
	}
	return reading
}

func (w *lagWatch) behind() error {
	reading := w.read()
	if !reading.Behind {
		return nil
	}
	lag := reading.Lag.Round(100 * time.Millisecond)
	if w.consensus.knownLeader() == "" {
		return fmt.Errorf("%w, or this node is cut off from it; %w: nothing has confirmed its data for %v", cluster.ErrNoLeader, cluster.ErrBehind, lag)
	}
	if !reading.Proven { // its data may be far older than its process
		return fmt.Errorf("%w: it has not caught up with the leader since it started %v ago", cluster.ErrBehind, time.Since(w.started).Round(time.Second))
	}
	return fmt.Errorf("%w: its data may be %v old, and it does not catch up with the leader in time for a read", cluster.ErrBehind, lag)
}

// behindForRead is behind for a read. A node that has only just found a leader gives the renewal that
// is under way a moment, so that a read which follows the first write of a term is answered.
func (w *lagWatch) behindForRead(ctx context.Context) error {
	for {
		err := w.behind()
		if err == nil || errors.Is(err, cluster.ErrNoLeader) {
			return err
		}
		leaderless := w.leaderless.Load()
		if leaderless == nil || time.Since(*leaderless) > health.RenewInterval || timing.Sleep(ctx, routeRetry) != nil {
			return err
		}
	}
}
