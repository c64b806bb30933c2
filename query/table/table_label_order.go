package table

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/pass"
)

// sortedByLabel is sorted for a request with ByLabel. Labels are compared as texts, without their case and accents.
func (t *Table) sortedByLabel(entities pass.Walk, end int, visit func(string) error) error {
	order := find.NewRanking(nil, t.req.Descending, end)
	err := pass.InOrderAhead(t.r, entities, 1, t.tested(), t.matchWithLabel, func(name string, m tableMatch) error {
		t.record(name, m)
		if m.matches {
			order.Add(name, m.sortedBy)
		}
		return nil
	})
	t.end.Total = order.Total
	names := order.Subjects()
	for i := t.req.Window.Offset; i < len(names) && err == nil; i++ {
		err = visit(names[i])
	}
	return err
}

func (t *Table) matchWithLabel(r query.Reader, name string) (tableMatch, error) {
	m, err := t.match(r, name)
	if !m.matches || err != nil {
		return m, err
	}
	text, err := t.labels.Of(r, name)
	if text != "" {
		m.sortedBy = []assertion.ObjectValue{assertion.Text(spelling.Unaccented(text))}
	}
	return m, err
}
