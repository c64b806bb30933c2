package importer

import (
	"fmt"
	"io"
	"maps"

	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Refusal is a row or a cell that did not become a stored claim.
type Refusal struct {
	Line int `json:"line"`
	// Column is the one at fault, if a single one is.
	Column string `json:"column,omitempty"`
	Reason string `json:"reason"`

	row  table.Row
	cell *field // nil if the whole row is refused
}

func (r Refusal) String() string {
	if r.Column == "" {
		return fmt.Sprintf("line %d: %s", r.Line, r.Reason)
	}
	return fmt.Sprintf("line %d: column %s: %s", r.Line, table.Name(r.Column), r.Reason)
}

func (r *MappedRow) refuseRow(column, reason string) {
	r.Claims, r.Nulls = nil, 0
	r.Refusals = []Refusal{{Line: r.Line, Column: column, Reason: reason, row: r.Row}}
}

func (r *MappedRow) refuseCell(f field, reason string) {
	r.Refusals = append(r.Refusals, Refusal{Line: r.Line, Column: f.name, Reason: reason, row: r.Row, cell: &f})
}

// RefusalWriter returns a function that writes refusals to out as a table in
// RefusalFormat. The row of a refused cell leaves out the other values.
func (p *Plan) RefusalWriter(out io.Writer) func(Refusal) error {
	w := p.table.NewRejectWriter(out)
	return func(r Refusal) error {
		var omitted []int
		for _, object := range p.objects {
			if r.cell != nil && object.index != r.cell.index && !hasColumn(p.sharedFields(), object.index) {
				omitted = append(omitted, object.index)
			}
		}
		return w.Write(r.row, r.Column, r.Reason, omitted)
	}
}

// RefusalFormat is the format that RefusalWriter writes.
func (p *Plan) RefusalFormat() table.Format { return p.table.RejectFormat() }

// RefusalMapping is the mapping for importing repaired refusals. It pins what was
// inferred, because a few rows may suggest other types than the whole table did.
func (p *Plan) RefusalMapping() Mapping {
	m := p.mapper.mapping
	m.File, m.DateFormat = table.Options{Separator: m.File.Separator}, p.dateFormat
	m.Columns = maps.Clone(m.Columns)
	for _, c := range p.columns.inOrder {
		o, pinned := m.optionsOf(c.Name), false
		if !c.reference && len(c.counts) == 1 && c.counts[c.Type] > 0 {
			o, pinned = ColumnOptions{ObjectType: string(c.Type), DecimalMark: c.DecimalMark, Missing: c.Missing, Split: c.split}, true
		}
		if c.lists && p.table.Format == table.Parquet { // its refusals are text
			o.Split, pinned = table.SplitJSON, true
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
