package console

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

type entityView struct {
	*v1.DescribeResponse
	Known, Referrers []answer
	// Joins are the aliases that a reviewer can take back.
	Joins []v1.Alias
	Next  string
}

func entityPage(v *visit) (*page, error) {
	name := v.Param("name")
	if name == "" {
		return nil, badRequest("The address names no entity.")
	}
	query := v.list(rowsPerPage)
	entity, err := v.api.Describe(v.ctx, name, query)
	if err != nil {
		return nil, err
	}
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
		view.Joins = concept.Aliases
	}
	return &page{Template: "entity", Title: name, Data: view}, nil
}
