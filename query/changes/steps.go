package changes

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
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
	next  moment
	until uint64
}

const stepsCursorFormat = "s%d.%d.%d"

func (c StepsCursor) String() string {
	return fmt.Sprintf(stepsCursorFormat, c.next.at, c.next.index, c.until)
}

// ParseStepsCursor reads what String has written.
func ParseStepsCursor(text string) (*StepsCursor, error) {
	var c StepsCursor
	_, err := fmt.Sscanf(text, stepsCursorFormat, &c.next.at, &c.next.index, &c.until)
	return &c, err
}

// Steps returns a page of the answers that a question has had, newest first. It answers the question at each moment at
// which something may have changed it, and lists the moments whose answer differs from the one before.
func Steps(r query.Reader, req StepsRequest) (*v1.DiffResponse, error) {
	demand.Waive(r.Ctx, demand.Truth) // a model that is learnt now changes no past answer
	if req.ToPresent {
		req.To = max(req.To, r.View.Applied().CommittedAt) // the leader's clock may be ahead
	}

	hurried, cancel := r.Within(req.TimeLimit)
	defer cancel()

	t := timeline{Reader: r, req: req}
	if err := t.findMoments(); err != nil {
		return nil, err
	}

	out := &v1.DiffResponse{Subject: req.Filter.Subject, From: req.From, To: req.To, Axis: AxisKnown, Lens: req.Lens.Name(),
		Questions: []v1.QuestionDiff{}, Truncated: t.truncated, Index: r.Index()}
	if err := t.fill(func() bool { return hurried.Ctx.Err() != nil }, out); err != nil {
		return nil, err
	}
	if len(out.Steps) > 0 || out.NextCursor != "" || req.After != nil {
		return out, nil
	}

	var err error
	out.DidYouMean, err = r.Suggest(req.Ask)
	return out, err
}

// timeline makes one page of steps.
type timeline struct {
	query.Reader
	req StepsRequest
	// moments are in the order of time. The first is that of req.From, which is no step, and the last is in the second req.To.
	moments []moment
	// causes has the positions of the records that may have changed the answer at a moment.
	causes map[moment][]assertion.Position
	// truncated says that the question has more claims or names than were followed.
	truncated bool
}

// pastAnswer is the answer at a moment.
type pastAnswer struct {
	query.FullOutcome
	// input looks up the aliases of values in view, which has to be open for as long as the answer is compared with earlier ones.
	input lens.Input
	view  io.Closer
}

// close may be called again, and on nil.
func (a *pastAnswer) close() error {
	if a == nil {
		return nil
	}
	return a.view.Close()
}

// follows reports whether the answer has the value and the verdict of an earlier one.
func (a *pastAnswer) follows(earlier *pastAnswer) bool {
	return a.Answer.Text == earlier.Answer.Text && a.Answer.Verdict == earlier.Answer.Verdict && earlier.Answer.HistoryExpired == nil &&
		query.SameValues(&a.input, earlier.FullOutcome, a.FullOutcome)
}

// fill goes back in time until the page is full, its time is up, or the history has expired.
func (t *timeline) fill(timeIsUp func() bool, out *v1.DiffResponse) (err error) {
	first, until := len(t.moments)-1, uint64(0)
	if after := t.req.After; after != nil {
		for first > 0 && t.moments[first].compare(after.next) > 0 {
			first--
		}
		until = after.until
	}

	var earlier, later *pastAnswer
	defer func() { err = errors.Join(err, earlier.close(), later.close()) }()

	later, err = t.answerAfter(first)
	if err != nil {
		return err
	}

	budget := paging.NewBudget(t.req.Limit)
	for i := first; i > 0 && later.Answer.HistoryExpired == nil; i-- {
		earlier, err = t.answerAfter(i - 1)
		if err != nil {
			return err
		}

		changed := !later.follows(earlier)
		if changed && budget.Full() || i < first && timeIsUp() {
			out.NextCursor = StepsCursor{t.moments[i], until}.String()
			return nil
		}

		if changed {
			step, err := t.step(t.moments[i], earlier, later)
			if err != nil {
				return err
			}

			step.Until, until = until, step.At
			out.Steps = append(out.Steps, step)
			out.Truncated = out.Truncated || later.Answer.Truncated
			budget.Add(paging.JSONSize(step))
		}

		if err := later.close(); err != nil {
			return err
		}
		later = earlier
	}

	out.Horizon = later.Answer.HistoryExpired
	return nil
}

// answerAfter answers the question as it stood after a moment. For the last moment of a second, that is the very
// state of known_at, with whatever else has happened in that second.
func (t *timeline) answerAfter(i int) (*pastAnswer, error) {
	m := t.moments[i]
	switch {
	case i == len(t.moments)-1 || t.moments[i+1].at > m.at:
		return t.answer(m.at, math.MaxUint64, m.at)
	case m.index == 0:
		return t.answer(m.at-1, math.MaxUint64, m.at)
	}
	return t.answer(m.at, m.index, m.at)
}

// answerBefore answers the question as it stood just before a moment, with the evidence as old as it was then.
func (t *timeline) answerBefore(m moment) (*pastAnswer, error) {
	if m.index == 0 {
		return t.answer(m.at-1, math.MaxUint64, m.at-1)
	}
	return t.answer(m.at, m.index-1, m.at)
}

// answer answers the question at a time, from what was committed up to a second and a log index. The caller closes the answer.
func (t *timeline) answer(known, index, at uint64) (_ *pastAnswer, err error) {
	if err := t.Step(); err != nil {
		return nil, err
	}

	past := t.On(t.Whole.Past(known, index).(query.View))
	past.At, past.KnownAt = at, &known

	a := &pastAnswer{view: past.View}
	a.input, a.FullOutcome, err = past.Outcome(t.req.Ask, t.req.Lens, 0)
	if err != nil {
		return nil, errors.Join(err, a.close())
	}
	return a, nil
}

// step describes a moment at which the answer has changed.
func (t *timeline) step(m moment, earlier, later *pastAnswer) (step v1.AnswerStep, err error) {
	step = v1.AnswerStep{At: m.at, Answer: *later.Answer, Cause: v1.CauseHorizon}
	if earlier.Answer.HistoryExpired != nil {
		return step, nil
	}

	before, err := t.answerBefore(m)
	if err != nil {
		return step, err
	}
	defer func() { err = errors.Join(err, before.close()) }()

	switch {
	case len(t.causes[m]) == 0 || later.follows(before):
		step.Cause = v1.CauseAge
		return step, nil
	case m.index == 0:
		step.Cause = v1.CausePeriod
	default:
		step.Cause, step.LogIndex = v1.CauseEntry, m.index
	}

	step.Events, err = t.events(t.causes[m])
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
	for _, p := range slices.SortedFunc(slices.Values(positions), assertion.Position.Compare) {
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
