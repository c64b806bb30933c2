package client

import "context"

type verbatimKey struct{}

// Verbatim returns a context in which decisions and descriptions of predicates are stored exactly as they are
// sent. Use it to repeat one that a cluster has stored before, so that it keeps its meaning.
func Verbatim(ctx context.Context) context.Context {
	return context.WithValue(ctx, verbatimKey{}, true)
}
