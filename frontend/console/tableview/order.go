package tableview

import (
	"cmp"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ColumnOrder returns the predicates of some claims of one source in the order of its file's columns. The claims
// come newest first, as queries list them. No row needs to have all columns.
func ColumnOrder(claims []v1.Assertion) []string {
	rows := storedRows(claims)
	slices.SortStableFunc(rows, func(a, b []string) int { return cmp.Compare(len(b), len(a)) })
	var remaining []string
	predecessors := map[string][]string{}
	for _, row := range rows {
		for i, predicate := range row {
			if !slices.Contains(remaining, predicate) {
				remaining = append(remaining, predicate)
			}
			if i > 0 && !slices.Contains(predecessors[predicate], row[i-1]) {
				predecessors[predicate] = append(predecessors[predicate], row[i-1])
			}
		}
	}
	var order []string
	placed := map[string]bool{}
	ready := func(predicate string) bool {
		return !slices.ContainsFunc(predecessors[predicate], func(earlier string) bool { return !placed[earlier] })
	}
	for len(remaining) > 0 {
		next := max(slices.IndexFunc(remaining, ready), 0) // if rows contradict each other, the longest decides
		order = append(order, remaining[next])
		placed[remaining[next]] = true
		remaining = slices.Delete(remaining, next, next+1)
	}
	return order
}

// storedRows returns the predicates of each run of claims on one subject in one log entry, in the order of the log.
// A cell that a later edition has filled is a run of its own, and so says nothing about the order.
func storedRows(claims []v1.Assertion) (rows [][]string) {
	for i := range claims {
		if i == 0 || claims[i].Subject != claims[i-1].Subject || claims[i].LogIndex != claims[i-1].LogIndex {
			rows = append(rows, nil)
		}
		row := &rows[len(rows)-1]
		if !slices.Contains(*row, claims[i].Predicate) {
			*row = slices.Insert(*row, 0, claims[i].Predicate)
		}
	}
	return rows
}
