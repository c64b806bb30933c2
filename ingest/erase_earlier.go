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
// has removed something, has the same reason, and covers the request. A request for old texts repeats none,
// because its cutoff moves with the clock.
func (x *erasureRun) findEarlier(ctx context.Context, plan *erasure.Plan) (earlier *v1.Erasure, err error) {
	if x.request.Texts != nil || x.planner.Summary.Claims+len(x.planner.Summary.Entries) > 0 {
		return nil, nil
	}

	err = x.config.Open.With(ctx, cluster.Consistency{Level: cluster.Local}, func(view View) error {
		parts, err := view.Erasures()
		if err != nil {
			return err
		}

		byID := map[string][]*assertion.Erasure{}
		for _, part := range parts {
			byID[part.Entry.ID] = append(byID[part.Entry.ID], part.Entry)
		}

		for _, e := range slices.Backward(changes.SumErasures(parts)) {
			if e.Reason != x.request.Reason || e.Claims+e.Entries == 0 {
				continue
			}

			covered, err := x.coveredBy(view, plan, byID[e.ID])
			if err != nil {
				return err
			}
			if covered {
				earlier = &e
				return nil
			}
		}
		return nil
	})
	return earlier, err
}

// coveredBy reports whether the parts of an erasure have all of the request's names and prefixes. In a request
// without those, one claim or source is enough, because an erasure does not list the ones that were gone before it.
func (x *erasureRun) coveredBy(view View, plan *erasure.Plan, parts []*assertion.Erasure) (bool, error) {
	var whole assertion.Erasure
	redacted := map[assertion.Position]bool{}
	for _, part := range parts {
		whole.Names = append(whole.Names, part.Names...)
		whole.Blocks = append(whole.Blocks, part.Blocks...)
		whole.Claims = append(whole.Claims, part.Claims...)
		for _, r := range part.Redactions {
			if r.Fields != assertion.OnlyAuthority {
				redacted[r.Position] = true
			}
		}
	}

	if len(x.request.Subjects) > 0 {
		return containsAll(whole.Names, plan.Names) && containsAll(whole.Blocks, plan.Blocks), nil
	}

	for _, source := range x.request.Sources {
		found := false
		err := view.Descriptions(source, func(description assertion.Recorded[*assertion.Source]) (bool, error) {
			found = redacted[description.Commit.Position]
			return !found, nil
		})
		if err != nil {
			return false, err
		}
		if found {
			return true, nil
		}
	}

	return slices.ContainsFunc(x.request.Hashes, func(h assertion.Hash) bool { return slices.Contains(whole.Claims, h) }), nil
}

func containsAll[T comparable](all, some []T) bool {
	return !slices.ContainsFunc(some, func(item T) bool { return !slices.Contains(all, item) })
}
