package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/health"
)

// renewRetry is the pause after a renewal that has failed, unless there is news of a leader.
const renewRetry = 100 * time.Millisecond

// lagWatch keeps the node's measure of its own lag current, by asking for a read index about once
// a second. That writes nothing to the log.
type lagWatch struct {
	n     *Node
	limit time.Duration
	reads *health.Meter
	// leaderless is when a renewal last found no leader.
	leaderless atomic.Pointer[time.Time]
}

func newLagWatch(n *Node) *lagWatch {
	limit := health.Limit(n.cfg.HeartbeatTimeout, n.cfg.ElectionTimeout)
	return &lagWatch{
		n: n, limit: limit,
		reads: health.NewMeter(health.MeterConfig{Limit: limit, Timeout: n.cfg.ReadTimeout, Applied: n.fsm.AppliedIndex, Now: time.Now}),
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
		index, err := w.renew()
		if err == nil {
			w.reads.Obtained(asked, index)
			w.followApplying(asked.Add(health.RenewInterval))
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

// followApplying shows the meter each read index as soon as it is applied, until the next renewal.
func (w *lagWatch) followApplying(until time.Time) {
	ctx, cancel := context.WithDeadline(w.n.ctx, until)
	defer cancel()
	for {
		index, pending := w.reads.Awaited()
		if !pending || w.n.fsm.WaitApplied(ctx, index) != nil {
			break
		}
	}
	<-ctx.Done()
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
	if _, sole := w.n.unopposedReadIndex(); sole { // it has only just started, or was suspended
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
