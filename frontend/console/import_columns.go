package console

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// This file fits the columns of an upload to the predicates that are stored.

// offerSpellings finds the predicates of a file that are in use under another spelling. It offers that spelling for a
// column, and names it for a predicate that stands in a cell.
func (v *visit) offerSpellings(view *importView) {
	all, _ := view.Plan.Predicates()
	predicates := first(maxImportColumns, all)
	names := make([]*client.Names, len(predicates))
	for i, predicate := range predicates {
		names[i] = &client.Names{Predicate: predicate}
	}
	v.respell(names...)

	for i, predicate := range predicates {
		switch inUse := names[i].Predicate; {
		case slices.Contains(all, inUse):
		case slices.Contains(view.Plan.Mapping().ValueColumns, predicate):
			view.Ways = append(view.Ways, table.Way{
				Effect: fmt.Sprintf("store the column %s as %s, the spelling in use", table.Quote(predicate), table.Quote(inUse)),
				Key:    fmt.Sprintf("names: {%s: %s}", table.YAMLWord(predicate), table.YAMLWord(inUse)),
			})
		default:
			view.Notes = noteOnce(view.Notes, fmt.Sprintf("%s would be a new predicate beside %s; to add to that one, change the spelling in the file",
				table.Quote(predicate), table.Quote(inUse)))
		}
	}
}

// renameColumn stores the values of a column under another predicate. The mapping must own its maps.
func renameColumn(m *mapping.Mapping, column, predicate string) {
	at := slices.Index(m.ValueColumns, column)
	if at < 0 || slices.Contains(m.ValueColumns, predicate) {
		return
	}

	m.ValueColumns = slices.Clone(m.ValueColumns)
	m.ValueColumns[at] = predicate
	if options, ok := m.Columns[column]; ok {
		delete(m.Columns, column)
		m.Columns[predicate] = options
	}

	// The importer finds a column of the file in any letter case.
	if _, computed := m.Fields[column]; computed || !table.SameName(column, predicate) {
		m.Fields[predicate] = mapping.Field{From: []string{column}}
	}
}
