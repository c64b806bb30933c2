package ingest

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/spacing"
)

// groupPatience is how long after the gate has opened the claims of a group wait for each other, to share a log
// entry. It is only used up if one of them is slow.
const groupPatience = 10 * time.Millisecond

// A backlog has so many writes, and they take so long. Waiting for the beat then costs clients a quarter of their rate at
// worst, which is less than groups gain on processors that are full.
const (
	backlogWrites = 16
	backlogTime   = 3 * spacing.Beat
)

// gate gathers single claims that arrive steadily while a node is short of processor time. It lets them
// through in groups, which share a check of their signatures and a log entry, and find the code in the
// processor's caches. That nearly halves what a claim costs, and most reads then meet no write at all.
// Package spacing decides when that pays. At all other times the gate is open.
type gate struct {
	check    func([]*assertion.Assertion) []error
	backlog  backlog
	strained func() bool

	mu      sync.Mutex
	spacer  spacing.Spacer
	opensAt time.Time
	waiting *waitingGroup // nil if nobody waits
}

// backlog notices that single claims pile up for lack of processor time. Groups are the way out of that.
type backlog struct {
	underWay func() int64
	full     func() bool
	// lastTook is how long the last claim took behind the gate.
	lastTook atomic.Int64
}

func (b *backlog) noteEnd(passedGate time.Time) { b.lastTook.Store(int64(time.Since(passedGate))) }

func (b *backlog) exists() bool {
	return time.Duration(b.lastTook.Load()) >= backlogTime && b.underWay() >= backlogWrites && b.full()
}

// waitingGroup is the claims that go through the gate together.
type waitingGroup struct {
	verifier verifier
	opened   chan struct{}
	// missing counts the claims that are neither refused nor in the queue of the group commit.
	missing atomic.Int64
	// waitOver is closed by endWait, once none is missing or groupPatience has passed.
	waitOver chan struct{}
	endWait  func()
}

func newWaitingGroup(check func([]*assertion.Assertion) []error) *waitingGroup {
	g := &waitingGroup{verifier: verifier{check: check}, opened: make(chan struct{}), waitOver: make(chan struct{})}
	g.endWait = sync.OnceFunc(func() { close(g.waitOver) })
	return g
}

// arrive returns the group that a claim has to wait with, or nil if it may go on. overlapped says that other
// writes are under way.
func (g *gate) arrive(overlapped bool) *waitingGroup {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting == nil {
		now := time.Now()
		if !now.Before(g.opensAt) {
			g.opensAt = g.nextOpening(now, 1, overlapped)
			return nil
		}
		g.waiting = newWaitingGroup(g.check)
		time.AfterFunc(g.opensAt.Sub(now), g.open) // too soon to delay a shutdown
	}
	g.waiting.missing.Add(1)
	return g.waiting
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	group, now := g.waiting, time.Now()
	claims := int(group.missing.Load())
	g.waiting, g.opensAt = nil, g.nextOpening(now, claims, claims > 1)
	time.AfterFunc(groupPatience, group.endWait)
	close(group.opened)
}

// nextOpening notes the claims that have just gone through. The caller holds mu.
func (g *gate) nextOpening(now time.Time, claims int, overlapped bool) time.Time {
	return g.spacer.Next(spacing.Commit{
		Began: now, Claims: claims, Overlapped: overlapped, Backlogged: g.backlog.exists(), Strained: g.strained(),
	})
}

// pass waits until the gate opens, which is within two beats, and verifies the signatures of a
// claim together with those of the others.
func (g *waitingGroup) pass(claim *assertion.Assertion) error {
	return g.verifier.share(func() { <-g.opened }, claim)[0]
}

// gathering returns the hint for one claim of the group. Its Queued must also be called if the claim is refused.
func (g *waitingGroup) gathering() cluster.Gathering {
	return cluster.Gathering{Complete: g.waitOver, Queued: sync.OnceFunc(func() {
		if g.missing.Add(-1) == 0 {
			g.endWait()
		}
	})}
}
