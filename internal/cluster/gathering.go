package cluster

import "context"

// Gathering tells the group commit that a write is one of several that were released at the same moment, and that
// should share a log entry. It is only a hint. The zero value is that of a write that came by itself.
type Gathering struct {
	// Node is the node that has gathered the writes and forwarded them as one, in which case the other fields are
	// nil. It is empty on that node itself.
	Node string
	// Queued is called once this write is in the queue. Further calls do nothing.
	Queued func()
	// Complete is the same channel for all the writes. It is closed when no other is worth waiting for.
	Complete <-chan struct{}
}

// IsZero reports whether a write came by itself.
func (g Gathering) IsZero() bool { return g.Node == "" && g.Complete == nil }

type gatheringKey struct{}

// WithGathering returns the context for a write that is part of a gathering.
func WithGathering(ctx context.Context, g Gathering) context.Context {
	return context.WithValue(ctx, gatheringKey{}, g)
}

// GatheringOf returns what WithGathering has put into a context.
func GatheringOf(ctx context.Context) Gathering {
	g, _ := ctx.Value(gatheringKey{}).(Gathering)
	return g
}
