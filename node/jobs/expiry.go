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
	"github.com/stemedb/stemedb/internal/timing"
)

// Writes wait while a step is applied, so a step is small unless many of them are coming. It then removes twice as
// many claims as were stored during the last one, which keeps up with any steady rate.
const (
	leastStep       = 128
	largestStep     = 4096
	removedPerWrite = 2
)

// expiryRetry is how long a leader waits after a sweep that has failed.
const expiryRetry = time.Second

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
	job := expiryJob{node: node, now: now, sweeper: NewSweeper(paced)}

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
	if err := v.Close(); err != nil {
		return err
	}

	if !state.Runs() {
		j.node.WaitExpirySetting(ctx)
		return nil
	}

	if j.moved.IsZero() || state.Setting != j.setting {
		j.setting, j.moved = state.Setting, time.Now()
	}
	until := state.NextHorizon(j.now(), time.Since(j.moved))
	j.moved = time.Now()

	if err := j.sweeper.Sweep(ctx, state, until); err != nil {
		return err
	}

	ctx, cancel := context.WithDeadline(ctx, j.moved.Add(state.Interval()))
	defer cancel()
	j.node.WaitExpirySetting(ctx)
	return nil
}

// pacedLog makes expiry give way to requests.
type pacedLog struct {
	ExpiryNode
	size int
}

func (l *pacedLog) StepSize() int { return l.size }

// Expire rests after a step for as long as that took, unless expiry would then fall behind the writes.
func (l *pacedLog) Expire(ctx context.Context, step *expiry.Step) error {
	before, err := l.stored()
	if err != nil {
		return err
	}

	began := time.Now()
	if err := l.ExpiryNode.Expire(ctx, step); err != nil {
		return err
	}
	if l.size < largestStep {
		if err := timing.Sleep(ctx, time.Since(began)); err != nil {
			return err
		}
	}

	after, err := l.stored()
	if err != nil {
		return err
	}
	l.size = min(max(removedPerWrite*int(after-before), leastStep), largestStep)
	return nil
}

// stored is how many records the cluster has ever stored.
func (l *pacedLog) stored() (uint64, error) {
	v, err := l.View()
	if err != nil {
		return 0, err
	}
	return v.TreeSize(), v.Close()
}
