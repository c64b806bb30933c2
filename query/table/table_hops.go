package table

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// onRow returns the predicates that some columns read of a row's own subject.
func (t *Table) onRow(columns []string) []string {
	if !slices.ContainsFunc(columns, func(name string) bool { return t.selection.Hop(name) != nil }) {
		return columns
	}

	predicates := make([]string, len(columns))
	for i, name := range columns {
		predicates[i] = t.selection.OnRow(name)
	}
	return predicates
}

// predicatesBehind returns all predicates that some columns read, each once.
func (t *Table) predicatesBehind(columns []string) (predicates []string) {
	for _, name := range columns {
		predicates = append(predicates, t.selection.Predicates(name)...)
	}
	return query.Union(nil, predicates)
}

// hopHasVerdict reports whether an entity's cell in the column of a hop has one of the wanted verdicts.
func (t *Table) hopHasVerdict(r query.Reader, name, column string) (bool, error) {
	q, err := t.toTest(r, name, column)
	if q.Expired {
		t.untested.Store(true)
	}
	return err == nil && t.selectsVerdict(q.Verdict, q.Waits), err
}

// addHopCell gives a row its cell in the column of a hop, unless that is empty.
func (t *Table) addHopCell(r query.Reader, name string, hop *find.Hop, row *tableRow) error {
	resolve := r.ResolveValues
	if t.req.Sources || t.req.Answers {
		resolve = r.ResolveOneOfMany
	}

	reached, err := hop.Reach(r, t.req.Ask, t.req.Lens, resolve, name)
	if err != nil {
		return err
	}

	switch expired := reached.Unanswered(); { // a table fails on a question that is unanswered for another cause
	case expired != nil:
		cell := v1.TableCell{Verdict: v1.VerdictExpired, HistoryExpired: expired.Input.Expired}
		if t.req.Answers {
			cell.Answer, err = reached.Answer(r)
		}
		row.cells[hop.Name] = cell
	case len(reached.Targets) > 0:
		row.cells[hop.Name], err = t.hopCell(r, reached, row)
	}
	return err
}

// hopCell joins the cells of the targets. It has each of their values once.
func (t *Table) hopCell(r query.Reader, reached *find.Reached, row *tableRow) (cell v1.TableCell, err error) {
	column := t.columns[reached.Hop.Name]
	var shown []lens.Value
	var values []any
	var answers []*v1.Answer
	var marks tableRow // counts each target, whereas the row counts this cell once

	for _, target := range reached.Questions()[1:] {
		part, err := t.cell(r, column, target.Ask, &target.Input, target.Resolution, &marks)
		if err != nil {
			return cell, err
		}
		cell.Sources, cell.Rivals, answers = query.Union(cell.Sources, part.Sources), query.Union(cell.Rivals, part.Rivals), append(answers, part.Answer)

		for _, v := range target.Input.Taken(target.Resolution.Judgement) {
			if value := column.plain(&target.Input.Rules, v); !slices.Contains(values, value) {
				shown, values = append(shown, v), append(values, value)
			}
		}
	}

	cell.Value, cell.Typed = cellValue(values), column.typed(shown, values)
	cell.Verdict, cell.Via, cell.ValidUntil = string(reached.Verdict()), reached.Via(), reached.ValidUntil()

	reference := &reached.Reference
	if j := reference.Resolution.Judgement; marks.tied > 0 || len(reference.Input.Taken(j)) < len(j.Shown) {
		row.tied++
	}
	if cell.Verdict == v1.VerdictChallenged {
		row.challenged++
	}
	if marks.truncated > 0 || reference.Input.Truncated {
		row.truncated++
	}
	row.unlearnt = row.unlearnt || marks.unlearnt || r.MissesTruth(reference.Resolution)

	cell.Rule, err = reached.Rule(r)
	if err == nil && t.req.Answers {
		cell.Answer, err = reached.Join(r, answers)
	}
	return cell, err
}
