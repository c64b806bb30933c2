package ingest

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

// keptRows returns the rows of matched records from which a plan takes a label, but not the other cells.
// It must come before the plan is written, because nothing leads from a name to these rows afterwards.
func (x *erasureRun) keptRows(ctx context.Context, plan *erasure.Plan) (rows []v1.LabelledRow, err error) {
	if len(plan.Mentioning) == 0 {
		return nil, nil
	}
	planned := query.Options{At: x.config.Now(), Consistency: cluster.Consistency{Level: cluster.Local, MinIndex: x.index}}
	err = x.config.Engine.With(ctx, planned, func(r query.Reader) error {
		hasRows, err := label.AnyRows(r)
		if hasRows {
			rows, err = label.RowsNamedBy(r, plan.Mentioning)
		}
		return err
	})
	return rows, err
}

// addKeptRows lists rows in a response. Their keys also come first among the kept names, which older clients show.
func addKeptRows(answer *v1.EraseResponse, rows []v1.LabelledRow) {
	answer.Rows = paging.First(rows, erasure.MaxListed)
	answer.UnlistedRows = len(rows) - len(answer.Rows)
	var keys []string
	for _, row := range answer.Rows {
		keys = append(keys, row.Key)
	}
	answer.Kept = paging.First(slices.Concat(keys, answer.Kept), erasure.MaxListed)
}
