package sheet

import (
	"cmp"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

// Layout spreads the cells of a resolved table over the columns of a file.
type Layout struct {
	Columns []v1.TableColumn
	// Verdicts, Rivals, Sources and Rules each add a column to every predicate.
	Verdicts, Rivals, Sources, Rules bool
	// Since adds three, with the fields of v1.Held.
	Since bool
}

func (f Format) hasTypes() bool { return f.Name != "csv" && f.Name != "ndjson" }

// keepsMisfits reports whether a column can hold a value that is not of its type, as that of a workbook can.
func (f Format) keepsMisfits() bool { return !f.hasTypes() || f.Name == "xlsx" }

// Begin takes those columns of a table that a format has.
func (l *Layout) Begin(header *v1.TableHeader, f Format) {
	l.Columns = header.Columns
	if header.Schema != nil && f.hasTypes() {
		l.Columns = header.Schema
	}
}

// Header returns the columns of the file. A name of ours gets underscores until it differs from every predicate.
func (l *Layout) Header() []v1.TableColumn {
	taken := map[string]bool{}
	for _, c := range l.Columns {
		taken[c.Predicate] = true
	}
	ours := func(name string, list bool) v1.TableColumn {
		for taken[name] {
			name += "_"
		}
		return v1.TableColumn{Predicate: name, Type: assertion.TypeText, List: list}
	}
	header := []v1.TableColumn{ours("subject", false)}
	for _, c := range l.Columns {
		header = append(header, c)
		if l.Verdicts {
			header = append(header, ours(c.Predicate+".verdict", false))
		}
		if l.Rivals {
			header = append(header, ours(c.Predicate+".rivals", true))
		}
		if l.Sources {
			header = append(header, ours(c.Predicate+".sources", true))
		}
		if l.Rules {
			header = append(header, ours(c.Predicate+".rule", false))
		}
		if l.Since {
			since, until := ours(c.Predicate+".since", false), ours(c.Predicate+".valid_until", false)
			since.Type, until.Type = assertion.TypeDate, assertion.TypeDate
			header = append(header, since, ours(c.Predicate+".since_unknown", false), until)
		}
	}
	return header
}

// Check returns an *incomplete.Loss if a format would lack a value of a row.
func (l *Layout) Check(r *v1.TableRow, f Format) error {
	for _, c := range l.Columns {
		cell := r.Cells[c.Predicate]
		if horizon := cell.HistoryExpired; horizon != nil {
			from := time.Unix(int64(max(horizon.AsOf, horizon.KnownAt)), 0).UTC().Format(time.RFC3339)
			return &incomplete.Loss{Detail: fmt.Sprintf("the history of %.80q of %.80q at that time has expired", c.Predicate, r.Subject),
				Instead: "ask about a later time, such as " + from, Expired: true}
		}
		if cell.Typed != nil && cell.Typed.Misfit && !f.keepsMisfits() {
			return &incomplete.Loss{Detail: fmt.Sprintf("%.80q of %.80q does not fit the type %s of the column %.80q", textOf(cell.Value), r.Subject, c.Type, c.Predicate),
				Instead: "write CSV or xlsx, which keep it, correct the value or the schema"}
		}
	}
	return nil
}

// Cells returns a row, in the order of Header. A format without types has all values as they are.
func (l *Layout) Cells(r *v1.TableRow, f Format) []any {
	cells := []any{r.Subject}
	for _, c := range l.Columns {
		cell := r.Cells[c.Predicate]
		if cell.Typed != nil && f.hasTypes() && !(cell.Typed.Misfit && f.keepsMisfits()) {
			cell.Value = cell.Typed.Value
			if cell.Typed.Timestamps != nil {
				cell.Value = cell.Typed.Timestamps
			}
		}
		cells = append(cells, cell.Value)
		if l.Verdicts {
			cells = append(cells, cmp.Or(cell.Verdict, v1.VerdictNone))
		}
		if l.Rivals {
			cells = append(cells, listOf(cell.Rivals))
		}
		if l.Sources {
			cells = append(cells, listOf(cell.Sources))
		}
		if l.Rules {
			cells = append(cells, cell.Rule.String())
		}
		if l.Since {
			cells = append(cells, timeCell(cell.Since), cell.SinceUnknown, timeCell(cell.ValidUntil))
		}
	}
	return cells
}

// timeCell is empty for 0.
func timeCell(at uint64) any {
	if at == 0 {
		return nil
	}
	return time.Unix(int64(at), 0).UTC().Format(time.RFC3339)
}

func listOf(texts []string) []any {
	list := make([]any, len(texts))
	for i, text := range texts {
		list[i] = text
	}
	return list
}
