package mapping

import (
	"context"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// FileColumns returns all columns of the file that the mapping reads.
func (m *Mapping) FileColumns() []string {
	needed, alternatives := m.fileColumns()
	return append(needed, alternatives...)
}

// NeededColumns returns the columns without which a file cannot be read by the mapping.
func (m *Mapping) NeededColumns() []string {
	needed, _ := m.fileColumns()
	return needed
}

// fileColumns returns the columns that a file must have, and those that are only one of a field's alternatives.
func (m *Mapping) fileColumns() (needed, alternatives []string) {
	needed = m.usedColumns()
	for _, condition := range m.conditions() {
		needed = append(needed, condition.Column)
	}
	needed = slices.DeleteFunc(needed, func(name string) bool { return m.isField(name, "") })
	for _, name := range slices.Sorted(maps.Keys(m.Fields)) {
		f := m.Fields[name]
		columns := slices.DeleteFunc(f.inputs(), func(input string) bool { return m.isField(input, name) })
		if len(f.From) > 1 {
			alternatives = append(alternatives, columns...)
		} else {
			needed = append(needed, columns...)
		}
	}
	return needed, slices.DeleteFunc(alternatives, func(name string) bool { return slices.Contains(needed, name) })
}

// OpenLeniently finds the layout of a file by the mapping's columns, but does not mind if some are missing.
func (m *Mapping) OpenLeniently(ctx context.Context, file *table.File) (*table.Table, error) {
	options := m.File
	options.Optional = m.FileColumns()
	return table.Open(ctx, file, options, options.Optional)
}

// KeepValueColumns makes some columns the value columns, and drops the options of all others.
func (m *Mapping) KeepValueColumns(columns []string) {
	m.ValueColumns = columns
	if m.ObjectColumn != "" {
		return
	}
	m.Columns = maps.Clone(m.Columns)
	for _, name := range m.unknownOptions(columns) {
		delete(m.Columns, name)
	}
}
