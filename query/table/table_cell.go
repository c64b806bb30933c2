package table

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// tableColumn is what the cells of one predicate share.
type tableColumn struct {
	v1.TableColumn
	// values reads texts as the described type; it is nil without a description.
	values *measure.Reader
	// misfits counts the cells that were sent and do not fit the type, and example describes the first.
	misfits int
	example string
}

func newTableColumn(name string, d *assertion.Schema, typed bool) *tableColumn {
	c := &tableColumn{TableColumn: v1.TableColumn{Predicate: name}}
	if d == nil {
		return c
	}
	c.Unit, c.values = d.Unit, measure.NewReader(d)
	if typed {
		c.Type, c.List = d.Type, d.Values == assertion.ValuesMany
	}
	if c.Type == assertion.TypeEntity || c.Type == assertion.TypeCode {
		c.Type = assertion.TypeText
	}
	return c
}

// plain returns a value as programs want it. An exact amount of a described number is converted
// to the column's unit, so that 0.12 g and 120 mg are both 120.
func (c *tableColumn) plain(rules *lens.Rules, v lens.Value) any {
	if query.ShowsUnknown(rules, v.Object) && !v.Denied {
		return nil
	}
	if v.Denied {
		return rules.Words(v)
	}
	if truth, ok := shortBoolean(rules.Description, v.Object); ok {
		return truth
	}
	if number, ok := v.Object.Number(); ok {
		return number
	}
	if boolean, ok := v.Object.Boolean(); ok {
		return boolean
	}
	text, ok := v.Object.Text()
	if !ok {
		return rules.Words(v)
	}
	if c.values != nil {
		if read := c.values.Read(v.Object); read.Type == assertion.TypeNumber && read.Low == read.High && c.values.Fits(v.Object) {
			return read.Low
		}
	}
	if rules.Spelling != nil {
		return cmp.Or(rules.Spelling(text), text)
	}
	return text
}

// shortBoolean reads a value such as Y or 0, which only its description makes a boolean. A word such as yes needs
// no description, and programs expect it as it is written.
func shortBoolean(d *assertion.Schema, v assertion.ObjectValue) (truth, ok bool) {
	if d == nil || d.Removed || d.Type != assertion.TypeBoolean {
		return false, false
	}

	folded := measure.Fold(v)
	if len(folded) != 1 {
		return false, false
	}
	return measure.Boolean(folded)
}

func (c *tableColumn) appendPlain(values []any, rules *lens.Rules, taken []lens.Value) []any {
	for _, v := range taken {
		values = append(values, c.plain(rules, v))
	}
	return values
}

// cellValue is the only one of some values, or else a list of them.
func cellValue(values []any) any {
	if len(values) == 1 {
		return values[0]
	}
	return append([]any{}, values...)
}

// CellOf returns the value and the verdict that a table has for an outcome, or nil if that gives no cell.
// No header says that its column has lists, so a list of one text is also given as a list, in Typed.
func CellOf(rules *lens.Rules, outcome query.FullOutcome) *v1.TableCell {
	if horizon := outcome.Answer.HistoryExpired; horizon != nil {
		return &v1.TableCell{Verdict: v1.VerdictExpired, HistoryExpired: horizon}
	}
	if outcome.Answer.Verdict == v1.VerdictNone {
		return nil
	}
	column := newTableColumn(outcome.Answer.Predicate, rules.Description, true)
	values := column.appendPlain(nil, rules, outcome.Taken)
	cell := &v1.TableCell{Value: cellValue(values), Verdict: outcome.Answer.Verdict}
	if _, isText := cell.Value.(string); isText && column.List {
		cell.Typed = &v1.TypedValue{Value: values}
	}
	return cell
}

// hasCell reports whether a question has an answer, or may have had one that has expired.
func hasCell(q *query.QuestionInput, resolution *lens.Resolution) bool {
	return resolution.Judgement.Verdict != lens.Unclaimed || q.Expired != nil
}

// expiredCell stands for the answer to a question whose past has expired.
func (t *Table) expiredCell(r query.Reader, a query.Ask, q *query.QuestionInput, resolution *lens.Resolution) (cell v1.TableCell, err error) {
	cell = v1.TableCell{Verdict: v1.VerdictExpired, HistoryExpired: q.Expired}
	if t.req.Answers {
		cell.Answer, err = r.AnswerFrom(a, q, resolution)
	}
	return cell, err
}

// cell puts a resolved question into the form of a table. It decides nothing.
func (t *Table) cell(r query.Reader, column *tableColumn, a query.Ask, q *query.QuestionInput, resolution *lens.Resolution, row *tableRow) (v1.TableCell, error) {
	if q.Expired != nil {
		return t.expiredCell(r, a, q, resolution)
	}

	j := resolution.Judgement
	shown, cell := q.Taken(j), v1.TableCell{Verdict: string(j.Verdict)}
	cell.ValidUntil = q.EndOf(j)
	if len(shown) < len(j.Shown) {
		row.tied++
	}
	if j.Verdict == lens.Challenged {
		row.challenged++
	}
	if q.Truncated {
		row.truncated++
	}
	row.unlearnt = r.MissesTruth(resolution) || row.unlearnt
	if err := r.ApplySpellings(q, j); err != nil {
		return cell, err
	}
	values := column.appendPlain(make([]any, 0, 1), &q.Rules, shown)
	cell.Value = cellValue(values)
	cell.Typed = column.typed(shown, values)
	if t.req.Rivals {
		const most = 10
		for _, v := range slices.Concat(j.Shown[len(shown):], paging.First(j.Rivals, most)) {
			cell.Rivals = append(cell.Rivals, q.Rules.Words(v))
		}
	}
	var err error
	if cell.Rule, err = r.RuleOf(q, j); err != nil || !t.req.Sources && !t.req.Answers {
		return cell, err
	}
	answer, err := r.AnswerFrom(a, q, resolution)
	if err != nil {
		return cell, err
	}
	for _, v := range paging.First(answer.Shown, len(shown)) {
		for _, source := range v.Sources {
			if t.req.Sources && !slices.Contains(cell.Sources, source.Name) {
				cell.Sources = append(cell.Sources, source.Name)
			}
		}
	}
	if t.req.Answers {
		for _, v := range j.Shown[len(answer.Shown):] {
			answer.Shown, answer.Unlisted = append(answer.Shown, query.AnswerValue(&q.Rules, v)), answer.Unlisted-1
		}
		cell.Answer = answer
	}
	return cell, nil
}
