package console

import (
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// tableGroups is one page of the counts of a table's rows by a column.
type tableGroups struct {
	*v1.VerdictsResponse
	// Verdicts are those that any row has.
	Verdicts []share
	Rows     []groupRow
	Next     string
}

type groupRow struct {
	v1.VerdictGroup
	// ByVerdict has a count for each of the page's Verdicts.
	ByVerdict []int
}

func (view *tableView) countGroups(v *visit, consistency client.Consistency) error {
	query := view.query()
	query.Sort, query.Limit, query.Consistency = "", rowsPerPage, consistency
	query.Cursor = strconv.Itoa((view.Page - 1) * rowsPerPage)
	got, err := v.api.TableVerdicts(v.ctx, query, view.By)
	if err != nil {
		return err
	}

	groups := &tableGroups{VerdictsResponse: got}
	for _, group := range got.Groups {
		groups.Rows = append(groups.Rows, groupRow{VerdictGroup: group})
	}
	for i, all := range shares(got.Counts, "") {
		if all.Count == 0 {
			continue
		}

		groups.Verdicts = append(groups.Verdicts, all)
		for n := range groups.Rows {
			row := &groups.Rows[n]
			row.ByVerdict = append(row.ByVerdict, shares(row.Counts, "")[i].Count)
		}
	}
	if view.Page*rowsPerPage < got.GroupCount {
		groups.Next = view.OnPage(view.Page + 1)
	}

	view.Groups, view.Notes = groups, append(view.Notes, got.Notes...)
	return nil
}
