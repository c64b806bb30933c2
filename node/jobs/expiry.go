package jobs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// Writes wait while a step is applied, so a step is small unless many of them are coming. It then removes twice as
// many claims as were stored during the last one, which keeps up with any steady rate.
const (
	leastStep       = 128
	largestStep     = 2048
	removedPerWrite = 2
	// leastWork is for how long expiry works before it rests.
	leastWork = 5 * time.Millisecond
)

const (
	// expiryRetry is how long a leader waits after a sweep that has failed.
	expiryRetry = time.Second
	// firstPause bounds the pause after a leader's first sweep, in which it may not move the horizon yet.
	firstPause = 30 * time.Second
)

// ExpiryNode is the node, as expiry needs it.
type ExpiryNode interface {
	View() (*index.View, error)
	// WaitExpirySetting waits until an administrator may have changed the setting, or ctx ends.
	WaitExpirySetting(ctx context.Context)
	// Expire appends a step to the log of this leader, and waits until it is applied. It does so on a low disk too.
	Expire(ctx context.Context, step *expiry.Step) error
}

// KeepExpiring lets replaced claims expire, until ctx ends. The leader runs it for its term, and now is its wall clock.
func KeepExpiring(ctx context.Context, node ExpiryNode, now func() uint64, log *slog.Logger) {
	paced := &pacedLog{ExpiryNode: node, size: leastStep}
	job := expiryJob{node: node, now: now, paced: paced, sweeper: NewSweeper(paced)}

	failing := false
	for ctx.Err() == nil {
		err := job.round(ctx)
		if err != nil && !failing && ctx.Err() == nil && !errors.Is(err, cluster.ErrNoLeader) && !errors.Is(err, cluster.ErrStopping) {
			log.Warn("the expiry of replaced claims is held up; it is tried again", "error", err)
		}

		failing = err != nil
		if failing {
			_ = timing.Sleep(ctx, expiryRetry) // the loop looks at the context
		}
	}
}

type expiryJob struct {
	node    ExpiryNode
	now     func() uint64
	paced   *pacedLog
	sweeper *Sweeper

	// setting is that of the last sweep, and moved is when its horizon was chosen.
	setting assertion.Position
	moved   time.Time
}

// round sweeps once, and waits until the next sweep is due or the setting changes.
func (j *expiryJob) round(ctx context.Context) error {
	v, err := j.node.View()
	if err != nil {
		return err
	}
	state := v.Expiry()
	j.paced.rested, j.paced.stored = time.Now(), v.TreeSize()
	if err := v.Close(); err != nil {
		return err
	}

	if !state.Runs() {
		j.node.WaitExpirySetting(ctx)
		return nil
	}

	pause := state.Interval()
	if j.moved.IsZero() || state.Setting != j.setting {
		j.setting, j.moved, pause = state.Setting, time.Now(), min(pause, firstPause)
	}
	until := state.NextHorizon(j.now(), time.Since(j.moved))
	j.moved = time.Now()

	if err := j.sweeper.Sweep(ctx, state, until); err != nil {
		return err
	}

	ctx, cancel := context.WithDeadline(ctx, j.moved.Add(pause))
	defer cancel()
	j.node.WaitExpirySetting(ctx)
	return nil
}

// pacedLog makes expiry give way to requests.
type pacedLog struct {
	ExpiryNode
	size int
	// rested is when the last rest ended, and stored how many records the cluster had ever stored after the last step.
	rested time.Time
	stored uint64
}

func (l *pacedLog) StepSize() int { return l.size }

// GiveWay rests for as long as expiry has worked, unless it would then fall behind the writes.
func (l *pacedLog) GiveWay(ctx context.Context) error {
	worked := time.Since(l.rested)
	if worked < leastWork {
		return context.Cause(ctx)
	}
	if l.size == largestStep {
		worked = 0
	}

	err := timing.Sleep(ctx, worked)
	l.rested = time.Now()
	return err
}

// Expire sends a step, and sizes the next one.
func (l *pacedLog) Expire(ctx context.Context, step *expiry.Step) error {
	if err := l.ExpiryNode.Expire(ctx, step); err != nil {
		return err
	}
	if err := l.GiveWay(ctx); err != nil {
		return err
	}

	v, err := l.View()
	if err != nil {
		return err
	}
	written := v.TreeSize() - l.stored
	if v.Work().Jobs > 0 { // what an edition stores never expires, and it must not be delayed
		written = 0
	}

	l.stored = v.TreeSize()
	l.size = int(min(max(removedPerWrite*written, leastStep), largestStep))
	return v.Close()
}
