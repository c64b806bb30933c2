package jobs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/pace"
	"github.com/stemedb/stemedb/internal/timing"
)

const (
	// Learning waits for up to truthPatience while the node is occupied, or while it is busy and truthFlood
	// claims arrive in each interval: others need the processors, and the model would soon be stale.
	truthFlood    = 1000
	truthPatience = time.Minute
	// truthLook is how often learning that is under way, or waits, looks at what else the node does.
	truthLook = 100 * time.Millisecond
)

// Foreground is the work of a node that learning gives way to.
type Foreground interface {
	// Reads counts the reads of clients, and TruthMisses those that were told to come back for a newer model.
	Reads() uint64
	TruthMisses() uint64
	// Occupied reports whether there is work that comes before the model.
	Occupied(ctx context.Context) bool
}

type noForeground struct{}

func (noForeground) Reads() uint64                 { return 0 }
func (noForeground) TruthMisses() uint64           { return 0 }
func (noForeground) Occupied(context.Context) bool { return false }

// Truth learns the model of the truth lens on one node. It is safe for concurrent use.
type Truth struct {
	node       Node
	foreground Foreground
	log        *slog.Logger

	waiting atomic.Int32 // the calls of Complete
	// steps counts the pieces of work on the model that is being learnt, and held is the log index at
	// which Complete last found that it has to wait, or 0.
	steps, held atomic.Uint64

	turn chan struct{} // holds an element while the rest is in use
	learner
	load   writeLoad
	misses uint64 // after the last look
	// throttle lasts from one run to the next, so that it knows of the clients from the first step on.
	throttle pace.Throttle
}

// NewTruth returns a Truth that has not started any work. The foreground may be nil.
func NewTruth(n Node, foreground Foreground, log *slog.Logger) *Truth {
	if foreground == nil {
		foreground = noForeground{}
	}
	t := &Truth{node: n, foreground: foreground, log: log, turn: make(chan struct{}, 1)}
	t.throttle = pace.Throttle{
		Activity: func() uint64 { return n.Claims() + foreground.Reads() }, Awaited: t.awaited,
		Busy: func() bool { return true }, // clients would notice a whole processor that is taken, even if the node is not busy
	}
	return t
}

// inTurn does some work unless ctx ends before other work has.
func (t *Truth) inTurn(ctx context.Context, work func() error) error {
	select {
	case t.turn <- struct{}{}:
		defer func() { <-t.turn }()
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
	inTurn := func(work func() error) func() {
		return func() {
			if err := t.inTurn(ctx, work); err != nil && ctx.Err() == nil && !transient(err) {
				t.log.Warn("the model of the truth lens was not learnt anew", "error", err)
			}
		}
	}
	forget := func() error { // another leader may learn meanwhile
		t.learner, t.load.released = learner{}, time.Now()
		return nil
	}
	inTurn(func() error { t.load.released = time.Now(); return nil })()
	gauge := pace.NewGauge()
	whileLeading(ctx, t.node, interval, inTurn(forget), inTurn(func() error { return t.refresh(ctx, gauge.Busy()) }))
}

// refresh learns a new model if that is due, and nothing else comes first.
func (t *Truth) refresh(ctx context.Context, busy bool) error {
	defer func() { t.misses = t.foreground.TruthMisses() }()
	claims, awaited := t.node.Claims(), t.awaited()
	quiet, occupied := claims == t.load.claims, !awaited && claims >= truthLarge && t.foreground.Occupied(ctx)
	if t.load.postpones(claims, busy && !awaited, occupied, time.Now()) {
		return nil
	}
	defer func() { t.load.released = time.Now() }()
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
	return t.inTurn(ctx, func() error {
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
		if t.held.Store(0); err != nil {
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

// writeLoad determines whether learning is put off.
type writeLoad struct {
	claims   uint64    // at the last look
	released time.Time // when learning was last not put off
}

func (w *writeLoad) postpones(claims uint64, busy, occupied bool, now time.Time) bool {
	flood := claims >= w.claims+truthFlood
	w.claims = claims
	return (flood && busy || occupied) && w.patient(now)
}

func (w *writeLoad) patient(now time.Time) bool { return now.Sub(w.released) < truthPatience }

// pacing makes one run of learning give way.
type pacing struct {
	*Truth
	large    bool
	lookedAt time.Time
	waited   time.Duration
}

func (t *Truth) newPacing(claims uint64) *pacing {
	t.steps.Store(0)
	t.throttle.Pacer = pace.Pacer{}
	return &pacing{Truth: t, large: claims >= truthLarge, lookedAt: time.Now()}
}

func (p *pacing) paused() time.Duration { return p.waited + p.throttle.Pacer.Paused }

// step stands still while the node is occupied, and slows down while it has clients.
func (p *pacing) step(ctx context.Context) error {
	p.steps.Add(1)
	// Learning stops when the node loses leadership, because the view would hold up a snapshot
	// from the next leader. It also stops when the leader is stopping or has disk trouble.
	for p.node.Leads() {
		now := time.Now()
		if !p.large || now.Sub(p.lookedAt) < truthLook {
			return p.throttle.Step(ctx)
		}
		if p.lookedAt = now; p.awaited() || !p.load.patient(now) || !p.foreground.Occupied(ctx) {
			return p.throttle.Step(ctx)
		}
		if err := timing.Sleep(ctx, truthLook); err != nil {
			return err
		}
		p.waited += time.Since(now)
	}
	return cluster.ErrNoLeader
}
