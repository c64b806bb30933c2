package compare

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

// Column counts what an edition does to the cells of one predicate.
type Column struct {
	Predicate string `json:"predicate"`
	// Cells counts those that have a value before or after the edition.
	Cells int `json:"cells"`
	Added int `json:"added"`
	// Changed leaves out the cells that only get another class, confidence or date.
	Changed int `json:"changed"`
	Removed int `json:"removed"`
}

// Differing counts the cells that are added, changed or removed.
func (c Column) Differing() int { return c.Added + c.Changed + c.Removed }

// MostlyReplaced reports whether more than half of the earlier values are changed or removed. One or two are
// ordinary edits, however small the file is.
func (c Column) MostlyReplaced() bool {
	replaced := c.Changed + c.Removed
	return replaced > 2 && 2*replaced > c.Cells-c.Added
}

// columnCounts are by predicate.
type columnCounts map[string]Column

func (all columnCounts) add(predicate string, change *cellChange) {
	c := all[predicate]
	c.Predicate = predicate
	c.Cells++
	switch {
	case change.kind == Added:
		c.Added++
	case change.kind == Removed:
		c.Removed++
	case change.kind == Changed && change.hasOtherValues():
		c.Changed++
	}
	all[predicate] = c
}

// differing returns the columns in which something differs, the one with the largest share first.
func (all columnCounts) differing() (columns []Column) {
	for _, c := range all {
		if c.Differing() > 0 {
			columns = append(columns, c)
		}
	}
	slices.SortFunc(columns, func(a, b Column) int {
		return cmp.Or(cmp.Compare(b.Differing()*a.Cells, a.Differing()*b.Cells), cmp.Compare(a.Predicate, b.Predicate))
	})
	return columns
}

func (c *cellChange) hasOtherValues() bool {
	before, after := map[assertion.ObjectValue]bool{}, map[assertion.ObjectValue]bool{}
	for _, stored := range c.before {
		before[stored.value] = true
	}
	for _, stated := range c.after {
		after[stated.Claim.Object] = true
	}
	return !maps.Equal(before, after)
}

// ColumnWarning names the columns that are mostly replaced. It is empty if there are none.
func (r *Report) ColumnWarning() string {
	var names []string
	for _, c := range r.Columns {
		if c.MostlyReplaced() {
			names = append(names, c.Predicate)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "the file changes or removes most values of " + table.List(names) + "; check that no columns are swapped or shifted"
}
