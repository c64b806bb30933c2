package httpapi

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/disputes"
)

func conflictsRoute() route {
	return readRouteWithTracker(parseConflicts, (*disputes.Tracker).Conflicts, route{
		path: "/v1/conflicts", access: auth.Read, scope: optionalPrefix, endpoint: "conflicts",
		subjects: namesSubject, citesAll: ifChecked,
		id: "conflicts", tag: tagAnswers, summary: "The questions on which sources disagree",
		description: "Every question whose status is Agreed or Contested, or whose decision is challenged, once, under the main names of its subject and predicate, with its answer. The read waits until the list has caught up with the log.",
		params: slices.Concat(disputeParams(), []paramDoc{
			verdictParam("Only questions with one of these verdicts, separated by commas. `open` stands for those that wait for a person."),
			{in: inQuery, name: "settled", schema: `{"type":"boolean","default":true}`, example: "true",
				description: "With false, questions whose verdict is settled are left out. Challenged ones stay."},
			{in: inQuery, name: "outvoted", schema: `{"type":"boolean","default":false}`, example: "false",
				description: "Only questions on which the source that a standing rule prefers is outvoted. Without it, `verdict` and `settled=false` leave out the questions that such a source decides."},
			{in: inQuery, name: "sort", schema: `{"type":"string","enum":["conflict_score","dissent","truth"],"default":"conflict_score"}`, example: "dissent",
				description: "Highest first. Questions of equal dissent are ordered by the relative gap between their numbers or amounts. " +
					"`truth` is like `dissent`, but begins with the questions on which the truth model disagrees with the answer."},
		}, listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The questions.", v1.MediaJSON, "ConflictsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func recurringRoute() route {
	parse := func(c *call) disputes.RecurringRequest {
		return disputes.RecurringRequest{Filter: c.query.selection(), Limit: c.query.limit()}
	}
	return readRouteWithTracker(parse, (*disputes.Tracker).Recurring, route{
		path: "/v1/conflicts/recurring", access: auth.Read, scope: optionalPrefix, endpoint: "conflicts",
		subjects: namesSubject,
		id:       "recurring", tag: tagAnswers, summary: "The pairs of values that recur in disputes",
		description: "Counts in how many waiting disputes each two values stand against each other. POST /v1/concepts/aliases makes two values equal, and the canonical one is shown.",
		params:      slices.Concat(disputeParams(), listParams()),
		answers:     []answerDoc{{http.StatusOK, "The pairs.", v1.MediaJSON, "RecurringResponse"}},
	})
}

// disputeParams select disputes: by subject, by predicate, and by source.
func disputeParams() []paramDoc {
	return []paramDoc{
		{in: inQuery, name: "subject", schema: nameSchema, description: "Any name of one subject, or a prefix that ends in *."},
		{in: inQuery, name: "predicate", schema: nameSchema, description: "Any name of one predicate."},
		{in: inQuery, name: "source_hash", schema: hashSchema, description: "Questions with a claim on this source."},
		{in: inQuery, name: "source", schema: nameSchema, description: "Questions with a claim on the source with this text, such as a URL; instead of `source_hash`."},
	}
}

func parseConflicts(c *call) disputes.ConflictsRequest {
	q := &c.query
	order := cmp.Or(q.Get("sort"), v1.SortByConflict)
	if order != v1.SortByConflict && order != v1.SortByDissent && order != v1.SortByTruth {
		q.refuse(fault.Invalid("sort", "not an order of conflicts", "use conflict_score, dissent or truth"))
	}
	return disputes.ConflictsRequest{Filter: q.selection(), Verdicts: q.verdicts(), Outvoted: q.flag("outvoted", false), OmitSettled: !q.flag("settled", true), ByDissent: order != v1.SortByConflict,
		ByTruth: order == v1.SortByTruth, Limit: q.limit(), Cursor: q.Get("cursor")}
}
