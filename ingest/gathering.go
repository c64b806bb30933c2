package ingest

import (
	"context"
	"sync"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/internal/spacing"
	"github.com/stemedb/stemedb/internal/tracing"
)

// gate gathers single claims that arrive steadily while a node is short of processor time for its reads. It
// lets them through in groups, which share a check of their signatures and a log entry, and find the code in
// the processor's caches. That nearly halves what a claim costs, and most reads then meet no write at all.
// Package spacing decides when that pays. At all other times the gate is open.
type gate struct {
	mu      sync.Mutex
	spacer  spacing.Spacer
	opensAt time.Time
	waiting *waitingGroup // nil if nobody waits
}

type waitingGroup struct {
	claims int
	opened chan struct{}
}

// pass returns when a claim may go on, which is within the interval of the spacer. overlapped says that
// other writes are under way.
func (g *gate) pass(ctx context.Context, tracer trace.Tracer, overlapped bool) {
	group, wait := g.arrive(overlapped)
	if group == nil {
		return
	}
	_, span := tracing.Start(ctx, tracer, "gather")
	defer span.End()
	if wait > 0 {
		time.Sleep(wait) // too short to delay a shutdown
		g.open(group)
	}
	<-group.opened
}

// arrive returns the group that a claim has to wait with, if any. The first of a group is told when to open the gate.
func (g *gate) arrive(overlapped bool) (_ *waitingGroup, wait time.Duration) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.waiting != nil {
		g.waiting.claims++
		return g.waiting, 0
	}
	now := time.Now()
	if !now.Before(g.opensAt) {
		g.opensAt = g.spacer.Next(spacing.Commit{Began: now, Claims: 1, Overlapped: overlapped})
		return nil, 0
	}
	g.waiting = &waitingGroup{claims: 1, opened: make(chan struct{})}
	return g.waiting, g.opensAt.Sub(now)
}

func (g *gate) open(group *waitingGroup) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.waiting = nil
	close(group.opened)
	g.opensAt = g.spacer.Next(spacing.Commit{Began: time.Now(), Claims: group.claims, Overlapped: group.claims > 1})
}
