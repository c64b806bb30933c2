package table

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

const (
	// sampledEntities bounds those from which a table without rows learns its undescribed columns.
	sampledEntities = 1000
	// maxMisfitNotes bounds the columns that get a note of their own, since notes may become headers.
	maxMisfitNotes = 20
)

var fractionOfSecond = regexp.MustCompile(`:\d\d:\d\d[.,](\d{1,9})`)

// typed returns an answer in the column's type, or nil if that is what its plain values are already.
// Every format and every SDK takes its typed cells from here.
func (c *tableColumn) typed(shown []lens.Value, plain []any) *v1.TypedValue {
	if c.Type == "" {
		return nil
	}
	var typed v1.TypedValue
	values := make([]any, 0, 1)
	var timestamps []any
	for i, v := range shown {
		value, fits := c.convert(v, plain[i])
		typed.Misfit = typed.Misfit || !fits
		if value != nil {
			values = append(values, value)
		}
		if value != nil && c.Type == assertion.TypeDate {
			timestamps = append(timestamps, c.timestamp(v, value))
		}
	}
	switch {
	case len(values) == 0:
	case len(values) == 1:
		typed.Value = values[0]
	case c.List:
		typed.Value = slices.Clone(values)
	case c.Type == assertion.TypeText:
		texts := make([]string, len(values))
		for i, value := range values {
			texts[i] = fmt.Sprint(value)
		}
		typed.Value = series.Cell(texts)
	default:
		typed.Misfit = true
	}
	if typed.Value != nil && timestamps != nil && !slices.Equal(timestamps, values) {
		typed.Timestamps = cellValue(timestamps)
	}
	if !typed.Misfit && (len(plain) == 1 || c.List && len(plain) > 1) && slices.Equal(values, plain) {
		return nil
	}
	return new(typed)
}

// convert returns as much of one value as the column's type can hold, and whether that is all of it.
func (c *tableColumn) convert(v lens.Value, plain any) (_ any, fits bool) {
	number, isNumber := plain.(float64)
	_, isText := plain.(string)
	switch {
	case plain == nil, c.Type == assertion.TypeText && isText:
		return plain, true
	case c.Type == assertion.TypeText && isNumber:
		return strconv.FormatFloat(number, 'f', -1, 64), true
	case c.Type == assertion.TypeText:
		return fmt.Sprint(plain), true
	case v.Denied || !c.values.Fits(v.Object):
		return nil, false
	case measure.Says(v.Object, "none"):
		return nil, true
	}
	read := c.values.Read(v.Object)
	switch {
	case read.Type == assertion.TypeBoolean:
		return read.Text == "true", true
	case read.Type == assertion.TypeNumber && read.Low == read.High:
		return read.Low, true
	case read.Type == assertion.TypeDate && read.High-read.Low < 24*60*60:
		if day := time.Unix(int64(c.values.OnItsClock(v.Object, read).Low), 0).UTC(); day.Year() >= 1 && day.Year() <= 9999 {
			return day.Format(time.DateOnly), true
		}
	}
	return nil, false
}

// timestamp returns the moment of a value that fits a column of dates, or its day if it has no time.
func (c *tableColumn) timestamp(v lens.Value, day any) any {
	read := c.values.Read(v.Object)
	if read.Low < read.High {
		return day
	}

	moment := time.Unix(int64(read.Low), 0).UTC()
	if digits := fractionOfSecond.FindStringSubmatch(v.Object.String()); digits != nil { // which a reading leaves out
		fraction, _ := time.ParseDuration("0." + digits[1] + "s") // they are digits
		moment = moment.Add(fraction)
	}
	return moment.Format(time.RFC3339Nano)
}

// countMisfits counts the cells of a row that do not fit their columns. A strict table refuses them, and also a time
// of day, which would change the type of its column.
func (t *Table) countMisfits(subject string, cells map[string]v1.TableCell) error {
	for predicate, cell := range cells {
		if cell.Typed == nil {
			continue
		}

		fits := !cell.Typed.Misfit && (cell.Typed.Timestamps == nil || !t.req.Strict)
		if fits {
			continue
		}

		c := t.columns[predicate]
		c.misfits++
		if c.misfits == 1 {
			c.example = fmt.Sprintf("%.80q of %.80q", fmt.Sprint(cell.Value), subject)
		}
		if t.req.Strict {
			return fault.Invalid("strict", fmt.Sprintf("%s does not fit the type %s of the column %.80q", c.example, c.Type, predicate),
				"correct or settle the value, change the description, or leave out strict")
		}
	}
	return nil
}

func (t *Table) noteMisfits() {
	columns := 0
	for _, name := range slices.Sorted(maps.Keys(t.columns)) {
		c := t.columns[name]
		if c.misfits == 0 {
			continue
		}
		columns++
		if columns <= maxMisfitNotes {
			t.end.Notes = append(t.end.Notes, fmt.Sprintf("cells that do not fit the type %s of the column %.80q: %d, such as %s; Parquet, SQL and DataFrames need strict=false, and then leave them out",
				c.Type, name, c.misfits, c.example))
		}
	}
	if columns > maxMisfitNotes {
		t.end.Notes = append(t.end.Notes, fmt.Sprintf("cells that do not fit are also in %d more columns", columns-maxMisfitNotes))
	}
}

// schema completes the columns, so that they do not vanish with their values. A selection without any
// answer has the columns of the whole table, and that has every predicate with a described type. It also
// returns a sample of the entities that the columns are taken from.
func (t *Table) schema(names []string, entities pass.Walk) (_ []string, sample pass.Walk, err error) {
	whole := t.req.Ask
	whole.Filter.Subject, whole.Filter.SubjectPrefix = t.r.Scope, t.r.Scope != ""
	sample = func(visit func(string) error) error {
		if n, err := visitFirst(entities, sampledEntities, visit); n > 0 && !t.req.Exact || err != nil {
			return err
		}
		all, err := t.listOf(whole, false)
		if err == nil {
			_, err = visitFirst(all(""), t.othersSampled(), visit)
		}
		return err
	}
	if len(t.req.Show) > 0 || len(names) > 0 && (t.req.Filter.Subject != "" || len(t.req.Entities) > 0) {
		return names, sample, nil
	}
	if len(names) == 0 {
		entities = func(func(string) error) error { return nil }
		if names, err = t.answeredPredicates(sample, false); err != nil {
			return nil, nil, err
		}
	}
	// A key with a scope is not told of the predicates that only others use.
	for after := ""; t.r.Scope == ""; {
		page, err := t.r.PredicatesInUse(after, v1.MaxLimit)
		if err != nil {
			return nil, nil, err
		}
		for _, after = range page {
			if _, d, err := t.r.PredicateNames(after); err != nil {
				return nil, nil, err
			} else if d != nil && d.Type != "" {
				t.unanswered[d.Name] = t.unanswered[d.Name] || !slices.Contains(names, d.Name)
				names = append(names, d.Name)
			}
		}
		if len(page) < v1.MaxLimit {
			break
		}
	}
	return query.SortedSet(names), sample, nil
}

// othersSampled is how many other entities show what the rows of an empty selection would be like. They are
// few if the request names its rows, so that asking for an entity which does not exist stays a small read.
func (t *Table) othersSampled() int {
	isPrefix := func(name string) bool { return strings.HasSuffix(name, "*") }
	if t.req.Exact || len(t.req.Entities) > 0 && !slices.ContainsFunc(t.req.Entities, isPrefix) {
		return pass.FirstBatch
	}
	return sampledEntities
}

// visitFirst visits up to most entities, and counts them.
func visitFirst(entities pass.Walk, most int, visit func(string) error) (n int, err error) {
	err = entities(func(name string) error {
		n++
		if n > most {
			return errPageFull
		}
		return visit(name)
	})
	if errors.Is(err, errPageFull) {
		err = nil
	}
	return n, err
}

// inferTypes gives the undescribed columns of a table without rows the types that they have in a sample.
func (t *Table) inferTypes(header *v1.TableHeader, sample pass.Walk) error {
	if !t.req.Typed || !slices.ContainsFunc(header.Columns, func(c v1.TableColumn) bool { return c.Type == "" }) {
		return nil
	}
	first := true
	return pass.InOrder(t.r, sample, len(t.columns), t.row, func(_ string, row tableRow) error {
		for i, c := range header.Columns {
			value := row.cells[c.Predicate].Value
			if t.columns[c.Predicate].Type == "" && len(row.cells) > 0 {
				number, isNumber := value.(float64)
				header.Columns[i].Whole = (first || c.Whole) && isNumber && number == math.Trunc(number) && math.Abs(number) < 1<<63
				header.Columns[i].Widen(value)
			}
		}
		first = first && len(row.cells) == 0
		return nil
	})
}

// withSchema moves the columns that only their descriptions give to the header's schema.
func (t *Table) withSchema(header *v1.TableHeader) *v1.TableHeader {
	answered := slices.DeleteFunc(slices.Clone(header.Columns), func(c v1.TableColumn) bool { return t.unanswered[c.Predicate] })
	if len(answered) < len(header.Columns) {
		header.Columns, header.Schema = answered, header.Columns
	}
	return header
}
