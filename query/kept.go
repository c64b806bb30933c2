package query

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/recount"
)

// dated are some figures with the time that they were counted at.
type dated[T any] struct {
	figures T
	at      uint64
}

// keptCount says how some figures are counted in the background. Its key need not name the scope.
type keptCount[T any] struct {
	keeper      *recount.Keeper[dated[T]]
	key         string
	incremental bool
	// count also returns how many items the figures have.
	count func(Reader) (figures T, size int, err error)
}

// within returns the figures of a Reader's state if they can be had after a wait, and else the last
// ones that this node has counted, with their log index. Without any, it returns the zero value.
func (k keptCount[T]) within(r Reader, wait time.Duration) (figures T, index uint64, fresh v1.Freshness, err error) {
	purged, err := r.view.PurgeIndex()
	if err != nil {
		return figures, 0, fresh, err
	}
	engine, options := r.engine, Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: r.at, Scope: r.scope}
	last, err := k.keeper.Get(r.ctx, recount.Request[dated[T]]{
		Key: r.scope + "\x00" + k.key, Basis: fmt.Sprint(r.view.ClusterID(), " ", purged), Index: r.index(), Wait: wait, Incremental: k.incremental,
		Count: func(ctx context.Context) (out recount.Result[dated[T]], err error) {
			err = engine.With(ctx, options, func(r Reader) (err error) {
				r.background, out.Index, out.Value.at = true, r.index(), r.at
				out.Value.figures, out.Size, err = k.count(r)
				return err
			})
			return out, err
		},
	})
	if last == nil {
		return figures, r.index(), v1.Freshness{Counting: true}, err
	}
	return last.Value.figures, last.Index, v1.Freshness{Outdated: last.Index < r.index(), CountedAt: last.Value.at}, err
}

// StopCounting ends the counts that reads have left running in the background, and waits for them.
func (e *Engine) StopCounting() {
	e.censuses.Close()
	e.reports.Close()
}
