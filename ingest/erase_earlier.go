package ingest

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query/changes"
)

// findEarlier returns the erasure that a request repeats, if nothing is left to erase. That is the newest one which
// has removed something, has the same reason, and covers the request's names, prefixes and claims.
func (x *erasureRun) findEarlier(ctx context.Context, plan *erasure.Plan) (*v1.Erasure, error) {
	if x.planner.Summary.Claims+len(x.planner.Summary.Entries) > 0 {
		return nil, nil
	}

	var parts []assertion.Recorded[*assertion.Erasure]
	err := x.config.Open.With(ctx, cluster.Consistency{Level: cluster.Local}, func(view View) (err error) {
		parts, err = view.Erasures()
		return err
	})
	if err != nil {
		return nil, err
	}

	byID := map[string][]*assertion.Erasure{}
	for _, part := range parts {
		byID[part.Entry.ID] = append(byID[part.Entry.ID], part.Entry)
	}
	for _, e := range slices.Backward(changes.SumErasures(parts)) {
		if e.Reason != x.request.Reason || e.Claims+e.Entries == 0 {
			continue
		}

		var whole assertion.Erasure
		for _, part := range byID[e.ID] {
			whole.Names = append(whole.Names, part.Names...)
			whole.Blocks = append(whole.Blocks, part.Blocks...)
			whole.Claims = append(whole.Claims, part.Claims...)
		}
		if containsAll(whole.Names, plan.Names) && containsAll(whole.Blocks, plan.Blocks) && containsAll(whole.Claims, x.request.Hashes) {
			return &e, nil
		}
	}
	return nil, nil
}

func containsAll[T comparable](all, some []T) bool {
	return !slices.ContainsFunc(some, func(item T) bool { return !slices.Contains(all, item) })
}
