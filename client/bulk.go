package client

import (
	"context"
	"net/url"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
)

type withoutHintsKey struct{}

// WithoutHints returns a context in which the results of batches have no warnings, hints or replaced
// values, and no result says whether the write counts. That saves the node the reads for them.
// A description of a predicate then copies no standing rules.
func WithoutHints(ctx context.Context) context.Context {
	return context.WithValue(ctx, withoutHintsKey{}, true)
}

func wantsNoHints(ctx context.Context) bool { return ctx.Value(withoutHintsKey{}) != nil }

type batchQueryKey struct{}

// AfterClaim returns a context in which the node checks a batch at once, but stores it only after
// another claim. So you can send a batch while the previous one is under way, and still keep their order.
//
// The claim must be new: it must get a higher log index than one that you know from an earlier answer.
// Otherwise, or if it does not arrive in time, the batch fails with v1.CodeTargetNotFound and nothing
// of it is stored.
func AfterClaim(ctx context.Context, claim assertion.Hash, earlierIndex uint64) context.Context {
	return context.WithValue(ctx, batchQueryKey{}, url.Values{"after": {claim.String()}, "after_index": {strconv.FormatUint(earlierIndex, 10)}})
}

// batchQuery returns the parameters of a batch, which may be nil.
func batchQuery(ctx context.Context) url.Values {
	query, _ := ctx.Value(batchQueryKey{}).(url.Values)
	return query
}
