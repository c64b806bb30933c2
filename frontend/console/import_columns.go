package console

import (
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// This file fits the columns of an upload to the predicates that are stored.

// proposeCodes gives the type text to the columns in which a leading zero shows that the numbers are codes, such as
// postcodes. A predicate that has numbers already keeps getting them, so that its sources can agree.
// It reports whether it has changed the form.
func (v *visit) proposeCodes(form *importForm, plan *mapping.Plan) (changed bool) {
	const sampledClaims = 50
	for _, name := range first(maxImportColumns, plan.CodeColumns()) {
		at := slices.IndexFunc(form.Columns, func(column string) bool { return table.SameName(column, name) })
		if at < 0 || form.IsChosen("type:"+form.Columns[at]) {
			continue
		}

		stored, err := v.api.Query(v.scanning(), client.Query{Subject: v.scope(), Predicate: name, Limit: sampledClaims, Consistency: v.consistency()})
		if err == nil && slices.ContainsFunc(stored.Assertions, func(a v1.Assertion) bool { return isNumber(a.Object) }) {
			continue
		}

		form.propose("type:"+form.Columns[at], "text")
		changed = true
	}
	return changed
}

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
