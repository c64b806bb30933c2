package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// truthLook is how often learning that has to wait looks whether it can begin.
const truthLook = 100 * time.Millisecond

// Foreground is the work of a node that learning gives way to.
type Foreground interface {
	// Budget is the time that the node has for background work.
	Budget() *pace.Budget
	// TruthMisses counts the reads that were told to come back for a newer model.
	TruthMisses() uint64
}

type noForeground struct{}

func (noForeground) Budget() *pace.Budget { return nil }
func (noForeground) TruthMisses() uint64  { return 0 }

// Truth learns the model of the truth lens on one node. It is safe for concurrent use.
type Truth struct {
	node       Node
	foreground Foreground
	log        *slog.Logger

	waiting atomic.Int32 // the calls of Complete
	// steps counts the pieces of work on the model that is being learnt, and held is the log index at
	// which Complete last found that it has to wait, or 0.
	steps, held atomic.Uint64

	lock chan struct{} // holds an element while the rest is in use
	learner
	// seenClaims and misses are the counts at the last look.
	seenClaims, misses uint64
	// level is when learning was last not postponed.
	level time.Time
}

// NewTruth returns a Truth that has not started any work. The foreground may be nil.
func NewTruth(n Node, foreground Foreground, log *slog.Logger) *Truth {
	if foreground == nil {
		foreground = noForeground{}
	}
	return &Truth{node: n, foreground: foreground, log: log, lock: make(chan struct{}, 1)}
}

// withLock does some work unless ctx ends before other work has.
func (t *Truth) withLock(ctx context.Context, work func() error) error {
	select {
	case t.lock <- struct{}{}:
		defer func() { <-t.lock }()
		return work()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// awaited reports whether somebody waits for a model.
func (t *Truth) awaited() bool { return t.waiting.Load() > 0 || t.foreground.TruthMisses() != t.misses }

// Keep learns while the node leads, from when begin is closed or nil until ctx ends. Each model
// stays in the log for answers about the past, so a new one is learnt only when much has changed.
func (t *Truth) Keep(ctx context.Context, begin <-chan struct{}, interval time.Duration) {
	if begin != nil {
		select {
		case <-begin:
		case <-ctx.Done():
			return
		}
	}
	withLock := func(work func() error) func() {
		return func() {
			if err := t.withLock(ctx, work); err != nil && ctx.Err() == nil && !transient(err) {
				t.log.Warn("the model of the truth lens was not learnt anew", "error", err)
			}
		}
	}
	forget := func() error { // another leader may learn meanwhile
		t.learner, t.level = learner{}, time.Now()
		return nil
	}
	withLock(func() error { t.level = time.Now(); return nil })()
	whileLeading(ctx, t.node, interval, withLock(forget), withLock(func() error { return t.refresh(ctx) }))
}

// refresh learns a new model if that is due, and nothing else comes first.
func (t *Truth) refresh(ctx context.Context) error {
	defer func() { t.misses = t.foreground.TruthMisses() }()
	claims := t.node.Claims()
	quiet := claims == t.seenClaims
	t.seenClaims = claims
	if claims >= truthLarge && !t.awaited() && t.foreground.Budget().Postpones(pace.Truth, t.level) {
		return nil
	}
	defer func() { t.level = time.Now() }()
	if t.resting(time.Now()) {
		return nil
	}
	view, err := t.node.View()
	if err != nil {
		return err
	}
	if due, err := t.due(view, quiet); err != nil || !due {
		return errors.Join(err, view.Close())
	}
	return t.learn(ctx, view, quiet, false)
}

// Complete returns when the log has the model of the node's present state, which it learns at full speed.
// It returns cluster.ErrDiskSpace if a model is due and could not be written.
func (t *Truth) Complete(ctx context.Context) error {
	t.waiting.Add(1)
	defer t.waiting.Add(-1)
	return t.withLock(ctx, func() error {
		defer t.held.Store(0)
		view, err := t.node.View()
		for ; err == nil && (view.Work().Jobs > 0 || !t.node.Leads()); view, err = t.node.View() {
			if !t.node.HasSpace() { // so the earlier work stands still
				return errors.Join(cluster.ErrDiskSpace, view.Close())
			}
			t.held.Store(view.Applied().Index)
			if err := errors.Join(view.Close(), timing.Sleep(ctx, truthLook)); err != nil {
				return err
			}
		}
		t.held.Store(0)
		if err != nil {
			return err
		}
		if outdated, err := t.outdated(view); err != nil || !outdated {
			return errors.Join(err, view.Close())
		}
		if !t.node.HasSpace() {
			return errors.Join(cluster.ErrDiskSpace, view.Close())
		}
		// A large model is written even if it says nothing new, so that the next process finds it current.
		return t.learn(ctx, view, true, view.Count() >= truthLarge)
	})
}

// Progress says in words how far Complete has come.
func (t *Truth) Progress() string {
	if index := t.held.Load(); index != 0 {
		return fmt.Sprintf("learning the truth model: waiting for earlier work, which is at log index %d", index)
	}
	return fmt.Sprintf("learning the truth model: %d steps done", t.steps.Load())
}

// step comes between small pieces of learning. Learning stops when the node loses leadership, because the
// view would hold up a snapshot from the next leader. It also stops when the leader is stopping or has disk trouble.
func (t *Truth) step(ctx context.Context, worker *pace.Worker) error {
	t.steps.Add(1)
	if !t.node.Leads() {
		return cluster.ErrNoLeader
	}
	return worker.Step(ctx)
}
