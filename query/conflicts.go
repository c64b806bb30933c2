package query

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
)

// pagesOfConflicts bounds the pages of questions that are looked at for one of answers.
const pagesOfConflicts = 10

// ConflictsRequest asks for a page of the contested questions.
type ConflictsRequest struct {
	// Filter may name a subject or prefix, a predicate and a source.
	Filter assertion.Filter
	// OmitSettled leaves out the questions whose verdict is settled.
	OmitSettled bool
	// ByDissent orders by dissent and gap instead of by conflict score.
	ByDissent bool
	Limit     int
	Cursor    string
}

// Conflicts lists the most contested questions. The pages come in the order of the conflicts at
// their last change, while the figures and the order within a page are those of now. A question
// whose conflict has gone since is left out.
func (r Reader) Conflicts(req ConflictsRequest) (*v1.ConflictsResponse, error) {
	out := v1.ConflictsResponse{Questions: []v1.ContestedQuestion{}, NextCursor: req.Cursor, Index: r.index()}
	budget := paging.NewBudget(req.Limit)
	for page := 0; page == 0 || page < pagesOfConflicts && !budget.Full() && out.NextCursor != ""; page++ {
		if err := r.addContested(&out, &budget); err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(out.Questions, func(a, b v1.ContestedQuestion) int { return cmp.Compare(b.ConflictScore, a.ConflictScore) })
	out.Total = len(out.Questions)
	return &out, nil
}

// addContested looks at the questions after the cursor of out, adds those that are contested
// while there is room, and moves the cursor behind the last one that it looked at.
func (r Reader) addContested(out *v1.ConflictsResponse, budget *paging.Budget) error {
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
func (r Reader) contested(q assertion.Question) (*v1.ContestedQuestion, error) {
	a := Ask{Filter: assertion.Filter{Subject: q.Subject, Predicate: q.Predicate}, scan: scannedInList}
	in, err := r.input(a, lens.NeedsTally)
	if err != nil {
		return nil, err
	}
	result := lens.Skeptic(in.Input)
	if s := result.Conflict.Status; s == lens.NoClaims || s == lens.Unanimous {
		return nil, nil
	}
	found, err := r.findings(Ask{Filter: assertion.Filter{Predicate: q.Predicate}}, in.Input)
	if err != nil {
		return nil, err
	}
	answer, err := r.answer(Ask{Aliases: true}.about(q.Subject, q.Predicate), defaultLens)
	if err != nil {
		return nil, err
	}
	leading := &result.Values[0]
	return &v1.ContestedQuestion{
		Findings: found.of(leading.Object), Subject: q.Subject, Predicate: q.Predicate, Answer: answer,
		ConflictScore: result.Conflict.Score, Disagreement: result.Conflict.Disagreement, Status: string(result.Conflict.Status),
		Leading: leading.Object, Share: leading.Share, Values: result.Explanation.Values, Voices: result.Explanation.Voices,
	}, nil
}
