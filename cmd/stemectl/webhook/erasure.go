package webhook

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// postErasure tells the receiver what to delete, posts the answers that are left, and moves past the event. A question
// that has lost all its claims has lost its names too, so any erasure may have changed a selected answer.
func (r *Relay) postErasure(ctx context.Context, e *v1.Event) error {
	if len(e.Erasure.Claims)+len(e.Erasure.Positions) > 0 || e.Erasure.ExpiredUntil > 0 {
		post := &Erasure{Erasure: e.Erasure, Position: e.Position, At: e.CommittedAt, Text: "erasure " + e.Erasure.ID}
		if err := r.deliver(ctx, post); err != nil {
			return err
		}
	}

	knownAt := &e.CommittedAt
	if r.state.Index != 0 {
		knownAt = nil
	}
	questions, err := r.periods.questionsOf(ctx, e.Erasure.Beside, knownAt)
	if err != nil {
		return err
	}
	for _, question := range questions {
		if err := r.postRemainingAnswer(ctx, e, question); err != nil {
			return err
		}
	}

	r.state.Position = e.Position
	return r.state.save(r.StateFile)
}

// postRemainingAnswer posts the answer to a question that has lost claims. They are gone from the past too, so
// no diff shows the change, and the answer before it is given as none.
func (r *Relay) postRemainingAnswer(ctx context.Context, e *v1.Event, question assertion.Question) error {
	q := r.Query
	q.Subject, q.Predicate = question.Subject, question.Predicate
	empty, now := client.DiffState{At: 1}, client.DiffState{At: e.CommittedAt}
	if r.state.Index != 0 {
		empty.Index = 1
		now = client.DiffState{Index: r.state.Index, At: r.state.Through}
	}
	diff, err := r.Cluster.DiffStates(ctx, q, empty, now)
	if err != nil {
		return err
	}

	none := v1.Outcome{Answer: &v1.Answer{Subject: q.Subject, Predicate: q.Predicate, Verdict: v1.VerdictNone}}
	d := &v1.QuestionDiff{Subject: q.Subject, Predicate: q.Predicate, Before: none, After: none}
	if len(diff.Questions) > 0 {
		d = &diff.Questions[0]
	}

	change := r.changeOf(diff, d, now.At)
	change.Position, change.AfterErasure = e.Position, e.Erasure.ID
	change.Text = oneLine(d, assertion.ErasedText)
	return r.deliver(ctx, change)
}
