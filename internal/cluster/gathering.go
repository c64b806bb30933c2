package cluster

import (
	"context"
	"time"
)

// Gathering says that a write is one of several that were let go at the same moment, and that should share a
// log entry. It is only a hint, so some of them may never be written.
type Gathering struct {
	// Writes is how many there are.
	Writes int
	// Until is when the first of them stops waiting for the others.
	Until time.Time
}

type gatheringKey struct{}

// WithGathering returns the context for a write that is part of a gathering.
func WithGathering(ctx context.Context, g *Gathering) context.Context {
	return context.WithValue(ctx, gatheringKey{}, g)
}

// GatheringOf returns the gathering of a write, which is the same pointer for all its writes, or nil.
func GatheringOf(ctx context.Context) *Gathering {
	g, _ := ctx.Value(gatheringKey{}).(*Gathering)
	return g
}
