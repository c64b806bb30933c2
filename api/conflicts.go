package api

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

func conflictsRoute() route {
	return read(planConflicts, route{
		path: "/v1/conflicts", access: auth.Read, endpoint: "conflicts",
		id: "conflicts", tag: tagAnswers, summary: "The most contested questions",
		description: "The pages come in the order of the conflict at the last change of each question; the figures are those of now. Where they cannot be read from sums, the newest 1,000 claims on the question count.",
		params:      append(listParams(), cursorParam()),
		answers:     []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConflictsResponse"}},
		codes:       []string{v1.CodeBadCursor},
	})
}

// pagesOfConflicts bounds the pages of questions that are looked at for one of answers.
const pagesOfConflicts = 10

// planConflicts is GET /v1/conflicts. The order of the pages is that of the last changes,
// the figures and the order within a page are those of now; a question whose conflict is
// gone meanwhile is left out.
func planConflicts(c *call) readPlan {
	limit := c.query.limit()
	return func(r reader) (any, error) {
		out := v1.ConflictsResponse{Questions: []v1.ContestedQuestion{}, NextCursor: c.query.Get("cursor"), Index: r.index()}
		budget := paging.NewBudget(limit)
		for page := 0; page == 0 || page < pagesOfConflicts && !budget.Full() && out.NextCursor != ""; page++ {
			if err := r.addContested(&out, &budget); err != nil {
				return nil, err
			}
		}
		slices.SortStableFunc(out.Questions, func(a, b v1.ContestedQuestion) int { return cmp.Compare(b.ConflictScore, a.ConflictScore) })
		return out, nil
	}
}

// addContested looks at the questions after the cursor of out, adds those that are contested
// while there is room, and moves the cursor behind the last one that it looked at.
func (r reader) addContested(out *v1.ConflictsResponse, budget *paging.Budget) error {
	questions, next, err := r.view.Contested(out.NextCursor, budget.Items())
	if err != nil {
		return err
	}
	for i, question := range questions {
		if budget.Full() {
			_, out.NextCursor, err = r.view.Contested(out.NextCursor, i)
			return err
		}
		contested, err := r.contested(question)
		if err != nil {
			return err
		}
		if contested != nil {
			out.Questions = append(out.Questions, *contested)
			budget.Add(jsonSize(contested))
		}
	}
	out.NextCursor = next
	return nil
}

// contested says how contested a question is, nil if nobody contests it.
func (r reader) contested(q assertion.Question) (*v1.ContestedQuestion, error) {
	a := ask{filter: assertion.Filter{Subject: q.Subject, Predicate: q.Predicate}, scan: scannedBeside}
	in, err := r.input(a, lens.NeedsTally)
	if err != nil {
		return nil, err
	}
	result := lens.Skeptic(in)
	if s := result.Conflict.Status; s == lens.NoClaims || s == lens.Unanimous {
		return nil, nil
	}
	found, err := r.findings(ask{filter: assertion.Filter{Predicate: q.Predicate}}, in)
	if err != nil {
		return nil, err
	}
	leading := &result.Values[0]
	return &v1.ContestedQuestion{
		Findings: found.of(leading.Object), Subject: q.Subject, Predicate: q.Predicate,
		ConflictScore: result.Conflict.Score, Disagreement: result.Conflict.Disagreement, Status: string(result.Conflict.Status),
		Leading: leading.Object, Share: leading.Share, Values: result.Explanation.Values, Voices: result.Explanation.Voices,
	}, nil
}
