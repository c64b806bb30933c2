package console

import (
	"cmp"
	"math"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// This file finds the order in which jobs and imports give their columns. The log has it, because the claims of
// a row are stored in the order of the mapping. The stored mapping itself would not do: a job that matches
// records stores none, and only keys that may write can read it.

// The bounds of what is read to find the order.
const (
	orderSources = 8
	orderClaims  = 300
	orderRows    = 3
)

// importedOrder lists the predicates of some imports: those of a job's first source, then those that its
// second source adds, and so on. It does not depend on the rows, so columns keep their order from page to page.
func (v *visit) importedOrder(imports []v1.Import) ([]string, error) {
	var order []string
	for _, source := range first(orderSources, sourcesInJobOrder(imports)) {
		claims, err := v.sampleOf(source)
		if err != nil {
			return nil, err
		}
		order = append(order, tableview.ColumnOrder(claims)...)
	}
	return order, nil
}

// sourcesInJobOrder takes imports with the newest first. Sources that belong to no job come last, the oldest first.
func sourcesInJobOrder(imports []v1.Import) []assertion.Hash {
	var sources []assertion.Hash
	positions := map[assertion.Hash]uint64{}
	for _, made := range slices.Backward(imports) {
		for _, source := range made.Sources {
			if positions[source.SourceHash] == 0 {
				sources = append(sources, source.SourceHash)
				positions[source.SourceHash] = math.MaxUint64
			}
			if source.Edition != nil && source.Edition.Position > 0 {
				positions[source.SourceHash] = source.Edition.Position
			}
		}
	}
	slices.SortStableFunc(sources, func(a, b assertion.Hash) int { return cmp.Compare(positions[a], positions[b]) })
	return sources
}

// sampleOf returns the newest claims of a source, and then all its claims on a few of their subjects. The newest
// alone may lack columns, because an edition stores only the cells that have changed.
func (v *visit) sampleOf(source assertion.Hash) ([]v1.Assertion, error) {
	query := client.Query{Subject: v.scope(), Source: &source, NoAliases: true, IncludeSuperseded: true, Limit: orderClaims, Consistency: v.consistency()}
	newest, err := v.queryInProcess(v.scanning(), query)
	if err != nil {
		return nil, err
	}
	claims := newest.Assertions
	if newest.NextCursor == "" {
		return claims, nil
	}
	var subjects []string
	for i := range claims {
		subjects = append(subjects, claims[i].Subject)
	}
	for _, subject := range first(orderRows, slices.Compact(subjects)) {
		query.Subject = subject
		row, err := v.queryInProcess(v.scanning(), query)
		if err != nil {
			return nil, err
		}
		claims = append(claims, row.Assertions...)
	}
	return claims, nil
}

// sortColumns puts columns into the order of the imports. The others follow, those with most answers first.
func (v *visit) sortColumns(columns []v1.TableColumn, imports []v1.Import, answers map[string]int) error {
	order, err := v.importedOrder(imports)
	if err != nil {
		return err
	}
	positions := map[string]int{}
	for i, predicate := range slices.Backward(order) {
		positions[predicate] = i - len(order) // below the 0 of a column that no import has
	}
	// A file may call a column by an alias of its predicate.
	for _, c := range first(tableview.MaxColumns, columns) {
		if positions[c.Predicate] != 0 || len(order) == 0 {
			continue
		}
		if description := v.description(c.Predicate); description != nil {
			for _, alias := range description.Aliases {
				positions[c.Predicate] = min(positions[c.Predicate], positions[alias])
			}
		}
	}
	slices.SortStableFunc(columns, func(a, b v1.TableColumn) int {
		return cmp.Or(cmp.Compare(positions[a.Predicate], positions[b.Predicate]), cmp.Compare(answers[b.Predicate], answers[a.Predicate]))
	})
	return nil
}
