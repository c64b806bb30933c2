package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// renewRetry is the pause after a renewal that has failed, unless there is news of a leader.
const renewRetry = 100 * time.Millisecond

// lagWatch keeps the node's measure of its own lag current, by asking for a read index about once
// a second. That writes nothing to the log.
type lagWatch struct {
	n     *Node
	limit time.Duration
	reads *health.Meter
	// commits measures a leader in the same way, by how soon the end of its log is committed. A
	// leader whose entries reach nobody still hands out read indexes, which all nodes have applied.
	commits *health.Meter
	links   health.Links
	// leaderless is when a renewal last found no leader.
	leaderless atomic.Pointer[time.Time]
	// missing says that the leader's view lacks a member. Only run uses it.
	missing bool
}

func newLagWatch(n *Node) *lagWatch {
	limit := health.Limit(n.cfg.HeartbeatTimeout, n.cfg.ElectionTimeout)
	return &lagWatch{
		n: n, limit: limit,
		reads:   health.NewMeter(health.MeterConfig{Limit: limit, Timeout: n.cfg.ReadTimeout, Applied: n.fsm.AppliedIndex, Now: time.Now}),
		commits: health.NewMeter(health.MeterConfig{Limit: limit, Timeout: limit, Applied: n.raft.CommitIndex, Now: time.Now}),
	}
}

// Behind returns nil while this node's lag is within the limit, and otherwise an error that wraps
// ErrBehind, and also ErrNoLeader if the node knows no leader. It never waits.
func (n *Node) Behind() error { return n.lag.behind() }

// run renews the read index until the node stops.
func (w *lagWatch) run() {
	n := w.n
	if n.cfg.Alone {
		return
	}
	for n.ctx.Err() == nil {
		changed := n.leaderWatch.changed()
		asked := time.Now()
		w.commits.Obtained(asked, w.toCommit())
		troubled := w.selfReport().Problem != ""
		w.missing = false
		index, err := w.renew()
		if err == nil {
			w.reads.Obtained(asked, index)
			w.awaitRenewal(asked, troubled)
			continue
		}
		if n.knownLeader() == "" {
			w.leaderless.Store(new(time.Now()))
		}
		select {
		case <-changed:
		case <-time.After(renewRetry):
		case <-n.ctx.Done():
		}
	}
}

// renew makes one attempt to get a read index.
func (w *lagWatch) renew() (uint64, error) {
	n := w.n
	if err := errors.Join(n.removal.err(), n.disk.Err()); err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(n.ctx, min(n.cfg.ReadTimeout, w.limit))
	defer cancel()
	return n.tryReadIndex(ctx, true)
}

// toCommit is the end of the log if this node leads, and otherwise 0.
func (w *lagWatch) toCommit() uint64 {
	if !w.n.leads() {
		return 0
	}
	return w.n.raft.LastIndex()
}

// noteView takes what the leader has said of the members in its answer to a renewal.
func (w *lagWatch) noteView(leader string, answer transport.ReadIndexResponse) {
	w.n.roster.Relayed(leader, answer.Members)
	w.missing = slices.ContainsFunc(answer.Members, func(m cluster.MemberHealth) bool { return !m.Reachable })
}

// awaitRenewal waits for the next renewal, and shows the meter each read index as soon as it is applied.
// Good news travels sooner: a node whose trouble has ended renews at once, and the return of a
// missing member is looked for as often as nodes report.
func (w *lagWatch) awaitRenewal(asked time.Time, troubled bool) {
	interval := health.RenewInterval
	if w.missing {
		interval = min(interval, w.n.cfg.SyncInterval)
	}
	ctx, cancel := context.WithDeadline(w.n.ctx, asked.Add(interval))
	defer cancel()
	for {
		index, pending := w.reads.Awaited()
		if !pending || w.n.fsm.WaitApplied(ctx, index) != nil {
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
	n, reading := w.n, w.read()
	standing := cluster.SelfReport{Measured: true, Lag: reading.Lag}
	switch {
	case n.stopping.Load():
		standing.Problem = health.Stopping
	case n.disk.Err() != nil:
		standing.Problem = health.DiskTrouble
	case n.checkServing() != nil:
		standing.Problem = health.Barred
	case n.floor.HasOldData():
		standing.Problem = health.OldFormat
	case n.recovering() != nil:
		standing.Problem = health.Recovering
	case reading.Behind || !reading.Proven:
		standing.Problem = health.Behind
	case !n.cfg.Alone && n.leads() && w.commits.Read().Behind:
		standing.Problem = health.CannotCommit
	default:
		if cut := w.links.Cut(time.Now()); len(cut) > 0 {
			standing.Problem = health.CannotReach + identity.NameOf(cut[0])
		}
	}
	return standing
}

// noteCall takes the outcome of a call to another voter. A read replica need not reach them.
func (w *lagWatch) noteCall(id string, reached bool, began time.Time) {
	n := w.n
	_, leader := n.raft.LeaderWithID()
	view, _ := n.roster.LeadersView(string(leader), id)
	cut := !reached && view.Reachable && id != string(leader) && !n.cfg.NonVoter
	w.links.Note(id, cut, began, time.Now())
}

// unready says why this node's lag keeps it from being ready, if it does.
func (w *lagWatch) unready() error {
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
	if w.n.cfg.Alone {
		return health.Reading{Proven: true}
	}
	reading := w.reads.Read()
	if reading.Proven && !reading.Behind {
		return reading
	}
	if _, sole := w.n.soleVoterReadIndex(); sole { // it has only just started, or was suspended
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
	if w.n.knownLeader() == "" {
		return fmt.Errorf("%w, or this node is cut off from it; %w: nothing has confirmed its data for %v", cluster.ErrNoLeader, cluster.ErrBehind, lag)
	}
	if !reading.Proven { // its data may be far older than its process
		return fmt.Errorf("%w: it has not caught up with the leader since it started %v ago", cluster.ErrBehind, time.Since(w.n.started).Round(time.Second))
	}
	return fmt.Errorf("%w: its data may be %v old, and it does not catch up with the leader in time for a read", cluster.ErrBehind, lag)
}

// refusal is behind for a read. A node that has only just found a leader gives the renewal that
// is under way a moment, so that a read which follows the first write of a term is answered.
func (w *lagWatch) refusal(ctx context.Context) error {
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
