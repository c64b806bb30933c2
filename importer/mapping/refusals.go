package mapping

import (
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// Refusal is a row or a cell that did not become a stored claim.
type Refusal struct {
	// File is set if the input is a folder.
	File string `json:"file,omitempty"`
	Line int    `json:"line"`
	// Column is the one at fault, if a single one is.
	Column string `json:"column,omitempty"`
	Reason string `json:"reason"`

	row  table.Row
	cell *field // nil if the whole row is refused
}

func (r Refusal) String() string {
	where := fmt.Sprintf("line %d", r.Line)
	if r.File != "" {
		where = table.Name(r.File) + ": " + where
	}
	if r.Column != "" {
		where += ": column " + table.Name(r.Column)
	}
	return where + ": " + r.Reason
}

func (r *MappedRow) refuseRow(column, reason string) {
	r.Claims, r.Nulls, r.EmptyLists = nil, 0, nil
	r.Refusals = []Refusal{{File: r.File, Line: r.Line, Column: column, Reason: reason, row: r.Row}}
}

func (r *MappedRow) refuseCell(f field, reason string) {
	r.Refusals = append(r.Refusals, Refusal{File: r.File, Line: r.Line, Column: f.name, Reason: reason, row: r.Row, cell: &f})
}

// RefuseClaim adds a refusal of the cell that one of the row's claims came from.
func (r *MappedRow) RefuseClaim(u *Unsigned, reason string) { r.refuseCell(u.field, reason) }

// RefusedPredicate returns the predicate that a refused cell would have had. It returns "" if the
// refusal concerns all claims of its row.
func (p *Plan) RefusedPredicate(r Refusal) string {
	switch {
	case r.cell == nil:
		return ""
	case p.mapper.mapping.ObjectColumn == "":
		return r.cell.name
	case p.predicate.name != "":
		return table.CleanName(r.row.Cell(p.predicate.index).Text)
	}
	return ""
}

// RefusalWriter returns a function that writes refusals to out as a table in
// RefusalFormat. The row of a refused cell leaves out the other values.
func (p *Plan) RefusalWriter(out io.Writer) func(Refusal) error {
	w := p.table.NewRejectWriter(out)
	return func(r Refusal) error {
		var omitted []int
		if r.cell != nil {
			needed := p.fields.columnsBehind(append(p.sharedFields(), *r.cell))
			omitted = slices.DeleteFunc(p.fields.columnsBehind(p.objects), func(column int) bool { return slices.Contains(needed, column) })
		}
		return w.Write(p.withPercentagesRead(r.row), r.Column, r.Reason, omitted)
	}
}

// RefusalFormat is the format that RefusalWriter writes.
func (p *Plan) RefusalFormat() table.Format { return p.table.RejectFormat() }

// RefusalMapping is the mapping for importing repaired refusals. It pins what was
// inferred, because a few rows may suggest other types than the whole table did.
func (p *Plan) RefusalMapping() Mapping {
	m := p.mapper.mapping
	m.Guessed = false
	m.File, m.DateFormat = table.Options{Separator: m.File.Separator}, p.dateFormat
	if p.table.IsFolder() { // its refusals have a separator of their own
		m.File.Separator = ""
	}
	m.Columns = maps.Clone(m.Columns)
	for _, c := range p.columns.inOrder {
		o, pinned := m.optionsOf(c.Name), false
		if !c.reference && len(c.counts) == 1 && c.counts[c.Type] > 0 || c.Described != nil && c.Described.Type != "" {
			o.ObjectType, o.DecimalMark, o.Missing, o.Split, pinned = string(c.Type), c.DecimalMark, c.Missing, c.split, true
		}
		if c.lists && p.table.Format == table.Parquet { // its refusals are text
			o.Split, pinned = table.SplitJSON, true
		}
		if c.dates != nil && c.dateFormat == "" { // so that the format of the timestamps does not apply to it
			o.DateFormat = commonOrder(c.dates.knownOrders())
			pinned = pinned || o.DateFormat != ""
		}
		if pinned {
			if m.Columns == nil {
				m.Columns = map[string]ColumnOptions{}
			}
			m.Columns[c.Name] = o
		}
	}
	return m
}
