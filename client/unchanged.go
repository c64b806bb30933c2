package client

import (
	"context"
	"net/url"
	"strconv"
)

type unchangedKey struct{}

// UnchangedSince returns a context in which decisions, reviews of quarantined claims and changes of schemas are stored
// only if what they replace is still as a read with that index has shown it. Otherwise the error is an *Error with the
// code v1.CodeChangedSince, and SettleAll leaves the question out. For claims, see [Writer.UnchangedSince].
func UnchangedSince(ctx context.Context, index uint64) context.Context {
	return context.WithValue(ctx, unchangedKey{}, index)
}

// reviewing is a call to a route that takes the condition of UnchangedSince.
func reviewing(ctx context.Context, method, path string) call {
	k := call{method: method, path: path}
	if index, conditional := ctx.Value(unchangedKey{}).(uint64); conditional {
		k.query = url.Values{conditionParameter: {strconv.FormatUint(index, 10)}}
	}
	return k
}
