package changes

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
)

// StepsRequest asks for a page of the timeline of one question. Of the DiffRequest, it heeds the question, the lens,
// the two times and the limits.
type StepsRequest struct {
	DiffRequest
	// After is nil for the first page.
	After *StepsCursor
}

// StepsCursor is where a timeline continues.
type StepsCursor struct {
	// next is the newest moment that is left, and until is the time of the last step that was sent.
	next  history.Moment
	until uint64
}

const stepsCursorFormat = "s%d.%d.%d"

func (c StepsCursor) String() string {
	return fmt.Sprintf(stepsCursorFormat, c.next.At, c.next.Index, c.until)
}

// ParseStepsCursor reads what String has written.
func ParseStepsCursor(text string) (*StepsCursor, error) {
	var c StepsCursor
	_, err := fmt.Sscanf(text, stepsCursorFormat, &c.next.At, &c.next.Index, &c.until)
	return &c, err
}

// Steps returns a page of the answers that a question has had, newest first. It lists the moments whose answer
// differs from the one before.
func Steps(r query.Reader, req StepsRequest) (*v1.DiffResponse, error) {
	demand.Waive(r.Ctx, demand.Truth) // a model that is learnt now changes no past answer
	if req.ToPresent {
		req.To = max(req.To, r.View.Applied().CommittedAt) // the leader's clock may be ahead
	}

	hurried, cancel := r.Within(req.TimeLimit)
	defer cancel()

	past, err := history.Load(r, history.Request{Ask: req.Ask, Lens: req.Lens, From: req.From, To: req.To})
	if err != nil {
		return nil, err
	}

	out := &v1.DiffResponse{Subject: req.Filter.Subject, From: req.From, To: req.To, Axis: AxisKnown, Lens: req.Lens.Name(),
		Questions: []v1.QuestionDiff{}, Truncated: past.Truncated, Index: r.Index()}
	t := timeline{Reader: r, req: req, past: past}
	err = t.fill(func() bool { return hurried.Ctx.Err() != nil }, out)
	if err := errors.Join(err, past.Close()); err != nil {
		return nil, err
	}
	if len(out.Steps) > 0 || out.NextCursor != "" || req.After != nil {
		return out, nil
	}

	out.DidYouMean, err = r.Suggest(req.Ask)
	return out, err
}

// timeline makes one page of steps.
type timeline struct {
	query.Reader
	req  StepsRequest
	past *history.History
}

// fill goes back in time until the page is full, its time is up, or the history has expired.
func (t *timeline) fill(timeIsUp func() bool, out *v1.DiffResponse) error {
	from := StepsCursor{next: history.Moment{At: t.req.To, Index: math.MaxUint64}}
	if t.req.After != nil {
		from = *t.req.After
	}

	later, err := t.past.After(from.next)
	if err != nil {
		return err
	}

	budget, until := paging.NewBudget(t.req.Limit), from.until
	for moved := false; later.HasEarlier(); moved = true {
		first, earlier, err := t.past.Back(later, later.Follows)
		if err != nil {
			return err
		}
		if earlier != nil && budget.Full() || moved && timeIsUp() {
			out.NextCursor = StepsCursor{first.Moment, until}.String()
			return nil
		}

		later = cmp.Or(earlier, first)
		if earlier != nil {
			step, err := t.step(earlier, first)
			if err != nil {
				return err
			}

			step.Until, until = until, step.At
			out.Steps = append(out.Steps, step)
			out.Truncated = out.Truncated || step.Answer.Truncated
			budget.Add(paging.JSONSize(step))
		}

		if err := t.past.CloseOthers(later); err != nil {
			return err
		}
	}

	out.Horizon = later.Answer.HistoryExpired
	return nil
}

// step describes a moment at which the answer has changed.
func (t *timeline) step(earlier, later *history.Answer) (step v1.AnswerStep, err error) {
	step = v1.AnswerStep{At: later.At, Answer: *later.Answer, Cause: v1.CauseHorizon}
	if earlier.Answer.HistoryExpired != nil {
		return step, nil
	}

	before, err := t.past.JustBefore(earlier)
	if err != nil {
		return step, err
	}

	causes := t.past.Causes(later)
	switch {
	case len(causes) == 0 || later.Follows(before):
		step.Cause = v1.CauseAge
		return step, nil
	case later.Index == 0:
		step.Cause = v1.CausePeriod
	default:
		step.Cause, step.LogIndex = v1.CauseEntry, later.Index
	}

	step.Events, err = t.events(causes)
	if err != nil {
		return step, err
	}

	step.Sources, err = t.sourceNames(step.Events)
	return step, err
}

func (t *timeline) sourceNames(events []v1.Event) (map[string]string, error) {
	names := map[string]string{}
	for i := range events {
		status := events[i].SourceStatus
		if status == nil {
			continue
		}

		source, err := t.KnownSource(status.Source)
		if err != nil {
			return nil, err
		}
		if source != nil && source.Title+source.URI != "" {
			names[status.Source.String()] = cmp.Or(source.Title, source.URI)
		}
	}
	return names, nil
}

// events returns those of the records at some positions that the reader may have, as the feed gives them.
func (t *timeline) events(positions []assertion.Position) ([]v1.Event, error) {
	var page v1.FeedResponse
	for _, p := range positions {
		before := assertion.EndOf(p.Index - 1)
		if p.Offset > 0 {
			before = assertion.Position{Index: p.Index, Offset: p.Offset - 1}
		}

		found, _, err := t.View.Feed(before, 1)
		if err == nil && len(found) > 0 && found[0].Commit.Position == p {
			err = addEvent(t.Reader, &found[0], &page)
		}
		if err := cmp.Or(err, t.Step()); err != nil {
			return nil, err
		}
		if len(page.Events) == v1.MaxStepEvents {
			break
		}
	}
	return page.Events, nil
}
