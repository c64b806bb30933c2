package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const mostReliableFirst = "-" + v1.SourcesByReliability

type sourcesView struct {
	*v1.SourceReport
	Behind *behind
	Sort   string
	Orders []option
	// Rows are ranked, and Unranked come after them.
	Rows, Unranked []sourceRow
	Next           string
}

type sourceRow struct {
	v1.SourceSummary
	// Rank is 0 if the order is by a share that rests on too few questions to judge.
	Rank int
	// Namesake says that another source on the page has the same name.
	Namesake bool
}

func sourcesPage(v *visit) (*page, error) {
	query := v.list(rowsPerPage)
	query.Predicate, query.Sort = v.Param("predicate"), cmp.Or(v.Param("sort"), mostReliableFirst)
	report, err := v.api.SourceReportWithin(v.ctx, query, countWait)
	if err != nil {
		return nil, err
	}
	view := &sourcesView{
		SourceReport: report, Behind: v.behind("The sources", report.Freshness), Sort: query.Sort, Next: v.next(report.NextCursor),
		Orders: []option{
			{mostReliableFirst, "Most reliable"}, {v1.SourcesByReliability, "Least reliable"}, {"-" + v1.SourcesByCoverage, "Widest coverage"},
			{"-" + v1.SourcesByAgreement, "Most agreement"}, {v1.SourcesByAgreement, "Least agreement"}, {"-" + v1.SourcesByCopies, "Most copies"},
		},
	}
	skipped, _ := strconv.Atoi(query.Cursor) // the API has accepted it
	named := map[string]int{}
	for i := range report.Sources {
		named[report.Sources[i].Name]++
	}
	byShare := strings.HasSuffix(query.Sort, v1.SourcesByReliability) || strings.HasSuffix(query.Sort, v1.SourcesByAgreement)
	for i, s := range report.Sources {
		if byShare && s.FewCompared {
			view.Unranked = append(view.Unranked, sourceRow{s, 0, named[s.Name] > 1})
		} else {
			view.Rows = append(view.Rows, sourceRow{s, skipped + i + 1, named[s.Name] > 1})
		}
	}
	slices.SortStableFunc(view.Unranked, func(a, b sourceRow) int { return cmp.Compare(b.Claims, a.Claims) })
	return &page{Template: "sources", Title: "Sources", Poll: view.Behind.poll(0), Data: view}, nil
}
