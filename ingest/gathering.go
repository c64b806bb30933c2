package ingest

import (
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/spacing"
)

// groupPatience is how long after the gate has opened the claims of a group wait for each other, to share a log
// entry. It is only used up if one of them is refused or slow.
const groupPatience = 10 * time.Millisecond

// gate gathers single claims that arrive steadily while a node is short of processor time. It lets them
// through in groups, which share a check of their signatures and a log entry, and find the code in the
// processor's caches. That nearly halves what a claim costs, and most reads then meet no write at all.
// Package spacing decides when that pays. At all other times the gate is open.
type gate struct {
	check func([]*assertion.Assertion) []error

	mu      sync.Mutex
	spacer  spacing.Spacer
	opensAt time.Time
	waiting *waitingGroup // nil if nobody waits
}

// waitingGroup is the claims that go through the gate together.
type waitingGroup struct {
	gathering cluster.Gathering // final once the gate has opened
	verifier  verifier
	opened    chan struct{}
}

// arrive returns the group that a claim has to wait with, or nil if it may go on. overlapped says that other
// writes are under way.
func (g *gate) arrive(overlapped bool) *waitingGroup {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting == nil {
		now := time.Now()
		if !now.Before(g.opensAt) {
			g.opensAt = g.spacer.Next(spacing.Commit{Began: now, Claims: 1, Overlapped: overlapped})
			return nil
		}
		g.waiting = &waitingGroup{verifier: verifier{check: g.check}, opened: make(chan struct{})}
		time.AfterFunc(g.opensAt.Sub(now), g.open) // too soon to delay a shutdown
	}
	g.waiting.gathering.Writes++
	return g.waiting
}

func (g *gate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	group, now := g.waiting, time.Now()
	claims := group.gathering.Writes
	g.waiting, g.opensAt = nil, g.spacer.Next(spacing.Commit{Began: now, Claims: claims, Overlapped: claims > 1})
	group.gathering.Until = now.Add(groupPatience)
	close(group.opened)
}

// pass waits until the gate opens, which is within the interval of the spacer, and verifies the signatures of a
// claim together with those of the others.
func (g *waitingGroup) pass(claim *assertion.Assertion) error {
	return g.verifier.share(func() { <-g.opened }, claim)[0]
}
