package table

import (
	"context"
	"slices"
	"strings"
)

// searchedRows bounds the rows that FirstNames reads.
const searchedRows = 10_000

// FirstNames returns up to limit different names from the first rows of a column, as CleanName gives them.
// It leaves Notes and CutOff as they are.
func (t *Table) FirstNames(ctx context.Context, column, limit int) (names []string, _ error) {
	notes, cutOff := t.notes, t.cutOff
	defer func() { t.notes, t.cutOff = notes, cutOff }()
	rows := 0
	err := t.Each(ctx, func(row Row) error {
		name := CleanName(row.Cell(column).Text)
		if row.Problem == "" && name != "" && !slices.Contains(names, name) {
			names = append(names, strings.Clone(name))
		}
		rows++
		if len(names) == limit || rows == searchedRows {
			return ErrStop
		}
		return nil
	})
	return names, err
}
