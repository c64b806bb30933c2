package client

import "context"

type verbatimKey struct{}

// Verbatim returns a context in which decisions are stored exactly as they are sent. Use it to repeat a
// decision that a cluster has stored before, so that one of an older format keeps its meaning.
func Verbatim(ctx context.Context) context.Context {
	return context.WithValue(ctx, verbatimKey{}, true)
}
