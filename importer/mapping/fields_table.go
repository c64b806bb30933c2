package mapping

import (
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// skippedBecause begins the note on a row that a condition leaves out.
const skippedBecause = "is skipped, because "

// fieldTable applies the fields and conditions of a mapping to the rows of one table.
type fieldTable struct {
	mapper *Mapper
	table  *table.Table
	inputs [][]int  // the columns of each field; -1 for an alternative that the file lacks
	tested []int    // the column of each condition
	notes  []string // for the report
}

// openTable opens a file so that its rows have the mapping's fields, and the skipped ones are gone.
func (c *Mapper) openTable(ctx context.Context, file *table.File) (_ *fieldTable, err error) {
	m := &c.mapping
	options := m.File
	wanted, alternatives := m.fileColumns()
	options.Optional = alternatives
	t := &fieldTable{mapper: c}
	if t.table, err = table.Open(ctx, file, options, append(wanted, options.Optional...)); err != nil {
		return nil, err
	}
	if len(options.Empty) > 0 {
		t.notes = append(t.notes, "taken as empty, since no record has it this time: "+table.List(options.Empty))
	}
	for _, f := range c.recipe.fields {
		var columns []int
		var absent []string
		for _, name := range f.inputs() {
			var column int
			if column, err = t.index(name, f.name); err != nil {
				column, absent = -1, append(absent, name)
			}
			columns = append(columns, column)
		}
		if len(absent) == len(columns) {
			return nil, fmt.Errorf("field %s: %w", table.Name(f.name), err)
		}
		t.inputs = append(t.inputs, columns)
		if len(absent) > 0 {
			t.notes = append(t.notes, fmt.Sprintf("field %s: no row has %s", table.Name(f.name), table.List(absent)))
		}
	}
	for _, condition := range m.conditions() {
		column, _ := t.index(condition.Column, "") // Open has found it
		t.tested = append(t.tested, column)
	}
	t.table.Prepare, t.table.IsData = t.prepare, t.keeps
	return t, nil
}

func (t *fieldTable) index(name, within string) (int, error) {
	if t.mapper.mapping.isField(name, within) {
		return table.FirstComputed + t.mapper.recipe.position(name), nil
	}
	return t.table.Index(name)
}

func (t *fieldTable) prepare(row *table.Row) (keep bool) {
	m, r := &t.mapper.mapping, &t.mapper.recipe
	var notes []string
	for i, f := range r.fields {
		inputs := make([]table.Cell, len(t.inputs[i]))
		for j, column := range t.inputs[i] {
			inputs[j] = row.Cell(column)
		}
		inputs, doubt := f.passOver(inputs, m.Missing, t.mapper.null)
		if doubt != "" {
			notes = append(notes, fmt.Sprintf("%s takes %s although a later alternative has a value: if it means no value, add --missing %[2]s",
				table.Name(f.name), table.Quote(doubt)))
		}
		cell, lacking := f.compute(inputs, m.Missing)
		row.Computed = append(row.Computed, cell)
		if lacking {
			notes = append(notes, "has a value that is not in the lookup table of "+table.Name(f.name))
		}
	}
	for i, c := range m.Skip {
		if t.meets(*row, i, c) {
			verb := map[bool]string{true: "matches", false: "does not match"}[c.If != ""]
			t.table.Note(row.Line, fmt.Sprintf(skippedBecause+"%s %s %s", table.Name(c.Column), verb, table.Quote(c.If+c.Unless)))
			return false
		}
	}
	for _, note := range notes {
		t.table.Note(row.Line, note)
	}
	return true
}

// meets reports whether a row meets the condition with a given position among all.
func (t *fieldTable) meets(row table.Row, position int, c Condition) bool {
	matches := func(item table.Cell) bool {
		if item.Trimmed() == table.SQLNull {
			item.Text = ""
		}
		return t.mapper.recipe.patterns[position].MatchString(table.CleanName(item.Text))
	}
	items := row.Cell(t.tested[position]).Items("")
	return (slices.ContainsFunc(items, matches) || len(items) == 0 && matches(table.Cell{})) == (c.If != "")
}

// keeps reports whether the mapping says that a row is data.
func (t *fieldTable) keeps(row table.Row) bool {
	m := &t.mapper.mapping
	for i, c := range m.Keep {
		if t.meets(row, len(m.Skip)+i, c) {
			return true
		}
	}
	return false
}

// fileColumns returns the columns of the file that the given ones are, or are computed from.
func (t *fieldTable) fileColumns(columns ...int) (found []int) {
	seen := map[int]bool{}
	for columns = slices.Clone(columns); len(columns) > 0; columns = columns[1:] {
		switch column := columns[0]; {
		case column < 0 || seen[column]:
		case column >= table.FirstComputed:
			columns = append(columns, t.inputs[column-table.FirstComputed]...)
		default:
			found = append(found, column)
		}
		seen[columns[0]] = true
	}
	return found
}

// columnsBehind returns the columns of the file that the fields and the conditions need.
func (t *fieldTable) columnsBehind(fields []field) []int {
	columns := slices.Clone(t.tested)
	for _, f := range fields {
		columns = append(columns, f.index)
	}
	return t.fileColumns(columns...)
}
