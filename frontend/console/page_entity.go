package console

import (
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/importer/rows"
)

type entityView struct {
	*v1.DescribeResponse
	Known, Referrers []answer
	// Joins are the aliases that a reviewer can take back.
	Joins []v1.Alias
	// Records are those that matching has joined in this row.
	Records recordGrid
	Next    string
}

func entityPage(v *visit) (*page, error) {
	name := v.Param("name")
	if name == "" {
		return nil, badRequest("The address names no subject.")
	}
	query := v.list(rowsPerPage)
	entity, err := v.api.Describe(v.ctx, name, query)
	if errors.Is(err, client.Code(v1.CodeOutOfScope)) || err == nil && entity.Totals.Answers == 0 {
		pageOf := func(key string) string { return address("/console/entity", "name", key) }
		switch found := v.findLabel(name); {
		case found.Changed:
			return v.redirect(pageOf(found.Use))
		case len(found.Rows) > 0:
			return rowsPage(found, pageOf), nil
		}
	}
	if err != nil {
		return nil, err
	}
	v.noteHiddenRows(name, entity.Answers...)
	v.noteLabel(entity.Canonical, entity.Label)
	v.readLabels([]string{entity.Canonical})
	entity.Label = v.labels[entity.Canonical]
	view := entityView{DescribeResponse: entity, Next: v.next(entity.NextCursor)}
	for i := range entity.Answers {
		view.Known = append(view.Known, answer{&entity.Answers[i]})
	}
	for _, referrer := range entity.ReferredBy {
		a, err := v.answer(question{referrer.Subject, referrer.Predicate})
		if err != nil {
			return nil, err
		}
		view.Referrers = append(view.Referrers, a)
	}
	if v.Reviewer() && len(entity.Aliases) > 0 {
		concept, err := v.api.Concept(v.ctx, name, client.Query{Consistency: v.consistency()})
		if err != nil {
			return nil, err
		}
		view.Joins = slices.DeleteFunc(concept.Aliases, func(a v1.Alias) bool { return rows.Owns(&a.Alias) })
	}
	if assertion.IsRowKey(entity.Canonical) {
		records, err := rows.Records(v.ctx, v.api, name)
		if err == nil {
			view.Records, err = v.recordGrid(records...)
		}
		if err != nil {
			return nil, err
		}
		if v.Reviewer() && len(records) > 1 {
			view.Records.Back = address("/console/entity", "name", entity.Canonical)
		}
	}
	return &page{Template: "entity", Title: rowlabel.Text(name, entity.Label), Data: view}, nil
}
