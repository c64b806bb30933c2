package disputes

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxDoubted bounds the disputes that one request compares with the truth model.
const maxDoubted = 10_000

// truthDisagreement records whether one model of the truth lens disagrees with the answer to a dispute.
type truthDisagreement struct {
	model     assertion.Hash
	disagrees bool
}

// findDoubted notes the disputes on which the truth model disagrees with the answer, so that they come first.
func (req *ConflictsRequest) findDoubted(r query.Reader, disputes []*dispute, out *v1.ConflictsResponse) error {
	state, err := r.TruthState()
	out.Learning = state.Learning
	out.Notes = state.Notes
	if err != nil || state.Model == nil {
		return err
	}
	if len(disputes) > maxDoubted {
		out.Notes = append(out.Notes, fmt.Sprintf("Only the %d questions with the most dissent were compared with the truth model. Select fewer to reach the others.", maxDoubted))
		slices.SortFunc(disputes, func(a, b *dispute) int { return req.sortKeyOf(a).compare(req.sortKeyOf(b)) })
	}
	req.doubted = map[*dispute]bool{}
	for _, d := range paging.First(disputes, maxDoubted) {
		known := d.doubt.Load()
		if known == nil || known.model != state.Model.Hash() {
			known = &truthDisagreement{model: state.Model.Hash()}
			if known.disagrees, err = truthDisagrees(r, d.Question); err != nil {
				return err
			}
			d.doubt.Store(known)
		}
		if known.disagrees {
			req.doubted[d] = true
		}
	}
	out.Doubted = len(req.doubted)
	return nil
}

func truthDisagrees(r query.Reader, disputed assertion.Question) (bool, error) {
	truth, err := lens.Parse("truth")
	if err != nil {
		return false, err
	}
	a := askOfDispute(disputed)
	a.Terse = true
	q, present, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
	if err != nil {
		return false, err
	}
	_, probable, err := r.ResolveOneOfMany(a, truth)
	if err != nil {
		return false, err
	}
	return !q.SameValues(q.Taken(present.Judgement), q.Taken(probable.Judgement)), nil
}

// Disputes returns the questions on which sources disagree, in the order of their names.
func (t *Tracker) Disputes(r query.Reader) (questions []assertion.Question, err error) {
	err = new(ConflictsRequest).withSelected(r, &t.disputes, false, func(_ query.Reader, disputes []*dispute) error {
		for _, d := range disputes {
			questions = append(questions, d.Question)
		}
		return nil
	})
	slices.SortFunc(questions, assertion.Question.Compare)
	return questions, err
}

// UnsettledDisputes returns the disputes that pass a filter and are not settled, in no particular order. They
// include those that a standing rule decides.
func (t *Tracker) UnsettledDisputes(r query.Reader, f assertion.Filter) (questions []assertion.Question, err error) {
	req := ConflictsRequest{Filter: f}
	err = req.withSelected(r, &t.disputes, false, func(_ query.Reader, disputes []*dispute) error {
		for _, d := range disputes {
			if !d.settled {
				questions = append(questions, d.Question)
			}
		}
		return nil
	})
	return questions, err
}
