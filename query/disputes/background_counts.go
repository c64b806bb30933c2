package disputes

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/recount"
	"github.com/stemedb/stemedb/query"
)

// datedFigures are some figures with the time that they were counted at.
type datedFigures[T any] struct {
	figures T
	at      uint64
}

// backgroundCount says how some figures are counted in the background. Its key need not name the scope.
type backgroundCount[T any] struct {
	keeper      *recount.Keeper[datedFigures[T]]
	key         string
	incremental bool
	// count also returns how many items the figures have.
	count func(query.Reader) (figures T, size int, err error)
}

// within returns the figures of a Reader's state if they can be had after a wait, and else the last
// ones that this node has counted, with their log index. Without any, it returns the zero value.
func (k backgroundCount[T]) within(r query.Reader, wait time.Duration) (figures T, index uint64, fresh v1.Freshness, err error) {
	purged, err := r.View.PurgeIndex()
	if err != nil {
		return figures, 0, fresh, err
	}
	engine := r.Engine
	options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: r.At, Scope: r.Scope}
	sender := r.Throttle.Detached() // the request is over before a long count is
	r.Throttle.Yield()
	request := recount.Request[datedFigures[T]]{
		Key: r.Scope + "\x00" + k.key, Basis: fmt.Sprint(r.View.ClusterID(), " ", purged), Index: r.Index(), Wait: wait, Incremental: k.incremental,
		Count: func(ctx context.Context) (out recount.Result[datedFigures[T]], err error) {
			options := options
			options.Throttle = sender.Detached()
			defer options.Throttle.End()
			err = engine.With(ctx, options, func(r query.Reader) (err error) {
				r.Background = true
				out.Index = r.Index()
				out.Value.at = r.At
				out.Value.figures, out.Size, err = k.count(r)
				return err
			})
			return out, err
		},
	}
	last, err := k.keeper.Get(r.Ctx, request)
	if err != nil && fault.Of(err).Code == v1.CodeOverloaded { // the count that got no slot may have been another sender's
		last, err = k.keeper.Get(r.Ctx, request)
	}
	if last == nil {
		return figures, r.Index(), v1.Freshness{Counting: true}, err
	}
	return last.Value.figures, last.Index, v1.Freshness{Outdated: last.Index < r.Index(), CountedAt: last.Value.at}, err
}
