package console

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

type entityView struct {
	*v1.DescribeResponse
	Known, Referrers []summary
	// Joins are the aliases that an administrator can take back.
	Joins []v1.Alias
	Next  string
}

func entityPage(v *visit) (*page, error) {
	name := v.Param("name")
	if name == "" {
		return nil, badRequest("The address names no entity.")
	}
	query := v.list(rowsPerPage)
	query.NoAliases = v.Scoped()
	entity, err := v.api.Describe(v.ctx, name, query)
	if err != nil {
		return nil, err
	}
	var questions []question
	for _, answer := range entity.Answers {
		questions = append(questions, question{name, answer.Predicate})
	}
	for _, referrer := range entity.ReferredBy {
		questions = append(questions, question{referrer.Subject, referrer.Predicate})
	}
	all, err := v.summaries(questions)
	if err != nil {
		return nil, err
	}
	own := len(entity.Answers)
	view := entityView{DescribeResponse: entity, Known: all[:own], Referrers: all[own:], Next: v.next(entity.NextCursor)}
	if v.Admin() && len(entity.Aliases) > 0 {
		concept, err := v.api.Concept(v.ctx, name, client.Query{Consistency: v.consistency()})
		if err != nil {
			return nil, err
		}
		view.Joins = concept.Aliases
	}
	return &page{Template: "entity", Title: name, Data: view}, nil
}
