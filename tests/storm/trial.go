package storm

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

const (
	// probeTime is how long a trial waits for one write or read, and probeEvery the pause between
	// two looks at what a node says.
	probeTime  = 3 * time.Second
	probeEvery = 500 * time.Millisecond
	// longestTrial ends a wait that no promise bounds.
	longestTrial = toolFactor * patience
)

// trial is a fault in several steps, during which the cluster must keep its promises about service
// and health. It begins with a cluster that is well, and leaves one.
type trial struct {
	*storm
	*rand.Rand

	lasts context.Context  // ends with the trial
	away  map[*node]action // what brings each node back
	spare int              // how many voters may be lost, as the cluster said when it was last called healthy

	slowed   *node // the node whose links are slow, if any
	link     relay.Link
	missed   int64        // bytes of log that it has missed
	snapshot atomic.Int64 // the size of the last snapshot that was sent to it
	fitted   bool         // the link was made to fit that snapshot

	mu      sync.Mutex
	changed time.Time // when the trial last did something to the cluster
	lie     error     // about nodes that have said ready and not answered
}

// asTrial makes a fault of the steps of a trial.
func asTrial(steps func(ctx context.Context, t *trial, n *node) error) action {
	return func(ctx context.Context, s *storm, n *node, e Event) error {
		resume, err := s.calm(ctx)
		if err != nil {
			return err
		}
		defer resume()
		lasts, end := context.WithCancel(ctx)
		t := &trial{storm: s, Rand: rand.New(rand.NewPCG(e.Chance, 0)), lasts: lasts, away: map[*node]action{}, changed: time.Now()}
		var watchers sync.WaitGroup
		for _, member := range s.members() {
			watchers.Go(func() { t.watch(lasts, member) })
		}
		err = steps(ctx, t, n)
		end()
		watchers.Wait()
		s.net.lagging = true
		if err != nil {
			return err
		}
		return errors.Join(t.lie, t.bringBack(ctx))
	}
}

// calm waits until the bulk rests and all nodes have caught up. Until resume is called, the load
// takes less than half of the slowest link.
func (s *storm) calm(ctx context.Context) (resume func(), err error) {
	err = s.untilWithin(ctx, 2*toolFactor*patience, "the bulk rests", func(context.Context) error {
		if !s.load.heavy.TryLock() {
			return errors.New("a batch, a load or a restore is under way")
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	s.load.pace(perCalmClient)
	resume = func() {
		s.load.pace(perClient)
		s.load.heavy.Unlock()
	}
	s.net.lagging = true
	if err := s.catchUp(ctx); err != nil {
		resume()
		return nil, err
	}
	return resume, nil
}

// watch holds what a node says of its readiness against its reads, until ctx ends.
func (t *trial) watch(ctx context.Context, n *node) {
	var said readiness
	for timing.Sleep(ctx, probeEvery) == nil {
		l := look{begun: time.Now(), ready: isReady(ctx, n)}
		if l.ready {
			l.answered = t.read(ctx, n, client.Consistency{}) == nil
		}
		if ctx.Err() != nil {
			return
		}
		if err := said.check(l, t.lastChange()); err != nil {
			t.mu.Lock()
			t.lie = errors.Join(t.lie, fmt.Errorf("%s: %w", n.Name, err))
			t.mu.Unlock()
			return
		}
	}
}

func isReady(ctx context.Context, n *node) bool {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	_, err := n.db.Ready(ctx, 0)
	return err == nil
}

// read waits for as long as a node does by default.
func (t *trial) read(ctx context.Context, n *node, want client.Consistency) error {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()
	_, err := shown(ctx, n, t.load.name+"none", want)
	return err
}

// change notes that the trial has just done something to the cluster.
func (t *trial) change(format string, args ...any) {
	t.say("    "+format, args...)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.changed = time.Now()
}

func (t *trial) lastChange() time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.changed
}

// await waits for a condition. overdue is told when each attempt that failed had begun, and ends the
// wait by returning an error. So a machine that stands still for a while breaks no promise.
func (t *trial) await(ctx context.Context, what string, overdue func(begun time.Time) error, condition func(context.Context) error) error {
	began := time.Now()
	err := t.untilWithin(ctx, longestTrial, what, func(ctx context.Context) error {
		t.fitLink()
		begun := time.Now()
		err := condition(ctx)
		if err == nil {
			return nil
		}
		t.mu.Lock()
		lie := t.lie
		t.mu.Unlock()
		if broken := errors.Join(lie, overdue(begun)); broken != nil {
			return &finalError{fmt.Errorf("%w; the last attempt: %w", broken, err)}
		}
		return err
	})
	if err == nil {
		t.say("    after %.1fs: %s", time.Since(began).Seconds(), what)
	}
	return err
}

// expect waits for something that a connected majority must do, for as long as the link gives it.
func (t *trial) expect(ctx context.Context, what string, condition func(context.Context) error) error {
	return t.await(ctx, what, func(begun time.Time) error {
		return backlog{t.link, t.missed + t.snapshot.Load()}.check(begun.Sub(t.lastChange()))
	}, condition)
}

// expectWrite requires a write within the bound that follows from the link.
func (t *trial) expectWrite(ctx context.Context) error {
	return t.expect(ctx, "a write succeeds", t.write)
}

// expectRead requires a default read from a node within the bound that follows from the link.
func (t *trial) expectRead(ctx context.Context, n *node) error {
	return t.expect(ctx, n.Name+" answers a default read", func(ctx context.Context) error {
		return t.read(ctx, n, client.Consistency{})
	})
}

// expectRetraction requires that a report which the last change has made false ends in time.
func (t *trial) expectRetraction(ctx context.Context, what, report string, stands func(context.Context) bool) error {
	overdue := func(begun time.Time) error { return checkOutdated(report, begun.Sub(t.lastChange())) }
	return t.await(ctx, what, overdue, func(ctx context.Context) error {
		if stands(ctx) {
			return errors.New("it still says so")
		}
		return nil
	})
}

// write sends one claim to any of the nodes that are present.
func (t *trial) write(ctx context.Context) error {
	present := t.present()
	return t.load.probe(ctx, present[rand.IntN(len(present))]) // how often it tries must not change the trial's dice
}

// present returns the members that the trial has not taken away, but for some.
func (t *trial) present(but ...*node) []*node {
	return slices.DeleteFunc(t.members(), func(n *node) bool { return t.away[n] != nil || slices.Contains(but, n) })
}

// anyOf draws one of some nodes.
func (t *trial) anyOf(nodes []*node) *node { return nodes[t.IntN(len(nodes))] }

// outage is a way to take a node away.
type outage struct {
	name          string
	cause, repair action
}

var (
	killed  = outage{"killed", kill, start}
	stopped = outage{"stopped", stop, start}
	paused  = outage{"paused", pause, resume}
)

// either draws one of two outages.
func (t *trial) either(one, other outage) outage { return []outage{one, other}[t.IntN(2)] }

// takeAway takes a node away until bringBack or the end of the trial.
func (t *trial) takeAway(ctx context.Context, n *node, how outage) error {
	t.away[n], t.now.of[n.number] = how.repair, absent
	err := how.cause(ctx, t.storm, n, Event{})
	t.change("%s is %s", n.Name, how.name)
	return err
}

// bringBack repairs all nodes that were taken away.
func (t *trial) bringBack(ctx context.Context) error {
	for n, repair := range t.away {
		delete(t.away, n)
		t.now.of[n.number] = well
		if err := repair(ctx, t.storm, n, Event{}); err != nil {
			return err
		}
		t.change("%s is back", n.Name)
	}
	return nil
}

// dependOn takes other nodes away until only a majority is left, so that no write succeeds without a node.
func (t *trial) dependOn(ctx context.Context, n *node, how outage) error {
	for len(t.present()) > t.now.voters()/2+1 {
		if err := t.takeAway(ctx, t.anyOf(t.present(n)), how); err != nil {
			return err
		}
	}
	return nil
}

// healthy returns nil if the leader calls all members healthy and says that a voter may be lost. That
// is what `stemectl cluster status` shows, and `stemectl cluster wait` demands at least as much.
func (t *trial) healthy(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	health, err := t.present()[0].db.Autopilot(ctx)
	if err != nil {
		return err
	}
	if !health.Healthy || health.FailureTolerance < 1 {
		return fmt.Errorf("the leader reports %+v", *health)
	}
	t.spare = health.FailureTolerance
	return nil
}

// loseVoters kills as many voters as the cluster has just said it can lose, any but some, and requires a write.
func (t *trial) loseVoters(ctx context.Context, but ...*node) error {
	claim := tolerance{changed: t.lastChange()}
	for range t.spare {
		if err := t.takeAway(ctx, t.anyOf(t.present(but...)), killed); err != nil {
			return err
		}
	}
	claim.killed = time.Now()
	return t.await(ctx, "a write succeeds", claim.check, t.write)
}

func numbers(nodes []*node) (list []int) {
	for _, n := range nodes {
		list = append(list, n.number)
	}
	return list
}
