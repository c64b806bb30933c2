package webhook

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// errOtherChanges says that an interrupted second no longer has the changes that were counted, as after an erasure.
var errOtherChanges = errors.New("the changes of the second are not those that were posted")

// second posts the changes of one second, or of the saved step. position is where the log stands then.
func (r *Relay) second(ctx context.Context, at uint64, position string) error {
	r.stepEnd = 0
	err := r.postRemaining(ctx, at, position)
	if errors.Is(err, errOtherChanges) {
		r.state.Posted = 0
		err = r.postRemaining(ctx, at, position)
	}
	if err != nil {
		return err
	}

	wentBack := at < r.state.Through
	r.state = state{ClusterID: r.state.ClusterID, Position: r.state.Position, Through: at, Index: max(r.state.stepIndex(), r.stepEnd)}
	if err := r.state.save(r.StateFile); err != nil {
		return err
	}

	if wentBack { // the periods that a wrong clock has passed are still to come
		r.periods.done = at
		return r.periods.load(ctx)
	}
	r.periods.finish(at)
	return nil
}

// postRemaining posts the changes of a second that an earlier run has not posted.
func (r *Relay) postRemaining(ctx context.Context, at uint64, position string) error {
	seen := 0
	err := r.eachChange(ctx, at, func(change *Change) error {
		seen++
		if seen == r.state.Posted && r.state.LastKey != "" && change.key() != r.state.LastKey {
			return errOtherChanges
		}
		if seen <= r.state.Posted {
			return nil
		}

		change.Position = position
		if err := r.deliver(ctx, change); err != nil {
			return err
		}
		r.state.Posted = seen
		r.state.LastKey = change.key()
		return r.state.save(r.StateFile)
	})
	if err != nil {
		return err
	}
	if seen < r.state.Posted {
		return errOtherChanges
	}
	return nil
}

// eachChange visits what the commits of a second have changed, and then what its periods have.
func (r *Relay) eachChange(ctx context.Context, at uint64, visit func(*Change) error) error {
	if r.state.Step != nil { // a node that compares log indexes finds the periods too
		return r.diff(ctx, r.Query, at, visit)
	}

	timed, err := r.periods.questions(ctx, at)
	if err != nil {
		return err
	}

	visited := make([]bool, len(timed))
	err = r.diff(ctx, r.Query, at, func(change *Change) error {
		question := assertion.Question{Subject: change.Subject, Predicate: change.Predicate}
		if i, found := slices.BinarySearchFunc(timed, question, assertion.Question.Compare); found {
			visited[i] = true
		}
		return visit(change)
	})
	if err != nil {
		return err
	}

	for i, question := range timed {
		if visited[i] {
			continue
		}
		q := r.Query
		q.Subject = question.Subject
		q.Predicate = question.Predicate
		if err := r.diff(ctx, q, at, visit); err != nil {
			return err
		}
	}
	return nil
}

// diff visits the changes of some questions from the last finished second to another.
func (r *Relay) diff(ctx context.Context, q client.Query, at uint64, visit func(*Change) error) error {
	from := client.DiffState{Index: r.state.Index, At: cmp.Or(r.state.Through, at-1)}
	to := client.DiffState{Index: r.state.stepIndex(), At: at}
	for {
		diff, err := r.Cluster.DiffStates(ctx, q, from, to)
		if err != nil {
			return err
		}

		if to.Index != 0 { // an import that has ended between two pages is left to the next step
			r.stepEnd = min(cmp.Or(r.stepEnd, diff.Index), diff.Index)
		}

		switch {
		case diff.Expired && !r.toldOfExpiry:
			fmt.Fprintf(r.Log, "after position %s some history has expired: such a question is posted again from its horizon on\n", r.state.Position)
			r.toldOfExpiry = true
		case diff.Truncated && !diff.Expired:
			fmt.Fprintf(r.Log, "after position %s more changed than a diff compares: some changes may be missing\n", r.state.Position)
		}

		for i := range diff.Questions {
			d := &diff.Questions[i]
			if !r.posts(d) {
				continue
			}
			if err := visit(r.changeOf(diff, d, at)); err != nil {
				return err
			}
		}

		if diff.NextCursor == "" {
			return nil
		}
		q.Cursor = diff.NextCursor
	}
}

func (r *Relay) changeOf(diff *v1.DiffResponse, d *v1.QuestionDiff, at uint64) *Change {
	return &Change{At: at, stepIndex: r.state.stepIndex(), Text: summary(d), Claims: citedClaims(&d.After), ResolutionChange: v1.ResolutionChange{
		Subject: d.Subject, Predicate: d.Predicate, Lens: lensOf(diff, &d.After), Before: &d.Before, After: d.After,
	}}
}

// posts reports whether a difference is posted. A copy also has to know when the same value comes to rest on
// other claims, or it would not recognise their erasure.
func (r *Relay) posts(d *v1.QuestionDiff) bool {
	if r.Copy {
		return !d.SameAnswer() || !slices.Equal(citedClaims(&d.Before), citedClaims(&d.After))
	}
	return !d.SameAnswer() && !d.TableOnly
}

// citedClaims returns the hashes of all claims that an answer quotes, sorted.
func citedClaims(o *v1.Outcome) (claims []assertion.Hash) {
	if o.Answer == nil {
		return nil
	}

	for _, value := range slices.Concat(o.Answer.Shown, o.Answer.Against, o.Answer.Compatible, o.Answer.Previously) {
		for _, source := range value.Sources {
			claims = append(claims, source.Claim)
		}
	}
	slices.SortFunc(claims, func(a, b assertion.Hash) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(claims)
}

// lensOf is the lens of one answer in a diff, which may be its predicate's own.
func lensOf(diff *v1.DiffResponse, after *v1.Outcome) string {
	if after.Answer == nil {
		return diff.Lens
	}
	return cmp.Or(after.Answer.Lens, diff.Lens)
}
