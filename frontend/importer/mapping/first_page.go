package mapping

import (
	"context"

	"github.com/stemedb/stemedb/frontend/importer/table"
)

// FirstPage is a download that may be only the beginning of its table, to judge by its size.
type FirstPage struct {
	Rows int
	// Subjects are those of its rows, including the rows that are empty or that the mapping skips.
	Subjects map[string]bool
	// SplitsSubjects says that a subject can have several rows, so that it may have more on another page.
	SplitsSubjects bool
}

// FirstPage returns nil unless the file may be one.
func (p *Plan) FirstPage(ctx context.Context) (*FirstPage, error) {
	if err := p.Read(ctx); err != nil || p.table.PageSize() == 0 {
		return nil, err
	}
	page := &FirstPage{Rows: p.table.PageSize(), Subjects: map[string]bool{}}
	page.SplitsSubjects = p.Mapping().RowsAsList || p.predicate.name+p.source.name+p.validFrom.name+p.validUntil.name != ""
	prepare := p.table.Prepare
	defer func() { p.table.Prepare = prepare }()
	p.table.Prepare = func(row *table.Row) bool { // the only place that sees the skipped rows
		keep := prepare == nil || prepare(row)
		if subject := p.Subject(*row); subject != "" {
			page.SplitsSubjects = page.SplitsSubjects || page.Subjects[subject]
			page.Subjects[subject] = true
		}
		return keep
	}
	return page, p.table.Each(ctx, func(table.Row) error { return nil })
}
