package archive

import (
	"context"
	"maps"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/read"
	"github.com/stemedb/stemedb/internal/text/series"
)

var answerColumns = []string{"subject", "predicate", "settled", "value", "type", "share", "voices", "status", "conflict_score", "lens", "verdict", "dissent", "label"}

// answers writes the cells of the resolved table one below the other.
func (t *tableExport) answers(ctx context.Context) error {
	q := client.TableQuery{With: v1.TableWithAnswers, Exact: t.query.Subject != "" && !strings.HasSuffix(t.query.Subject, "*")}
	q.Query = t.query
	q.Predicate, q.Limit = "", 0
	q.NoTotal = true // a list of answers need not count the subjects without any
	if t.query.Predicate != "" {
		q.Show = []string{t.query.Predicate}
	}
	end, err := t.client.Table(ctx, q, func(*v1.TableHeader) error { return nil }, func(r *v1.TableRow) error {
		if q.Exact { // under the name that was asked for
			r.Subject = q.Subject
		}
		for _, predicate := range slices.Sorted(maps.Keys(r.Cells)) {
			if err := t.answer(r, r.Cells[predicate].Answer); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}

	read.PrintNotes(t.log, end.Notes)
	return t.out.From(end)
}

// answer writes a row for each value of an answer.
func (t *tableExport) answer(r *v1.TableRow, a *v1.Answer) error {
	if a.HistoryExpired != nil {
		return t.out.Row(r.Subject, a.Predicate, nil, nil, nil, nil, nil, nil, nil, a.Lens, v1.VerdictExpired, nil, read.LabelCell(r.Label))
	}

	var settled any
	if a.Settled != nil {
		settled, _ = cellOf(a.Settled.Value)
		if a.Settled.Denied || len(a.Settled.Also) > 0 {
			settled = series.Decided(a.Settled.Values(), assertion.ObjectValue.String)
		}
	}
	for _, v := range a.Shown {
		value, kind := cellOf(v.Value)
		if v.Denied {
			value, kind = v.Text, "denial"
		}
		if err := t.out.Row(r.Subject, a.Predicate, settled, value, kind, v.Share, v.Voices, a.Status, a.ConflictScore, a.Lens, a.Verdict, a.Dissent, read.LabelCell(r.Label)); err != nil {
			return err
		}
	}
	return nil
}
