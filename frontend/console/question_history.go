package console

import (
	"cmp"
	"errors"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation/eventtext"
)

// historySamples bounds how often a question is resolved for its history.
const historySamples = 24

// historyView is how the answer to a question has changed.
type historyView struct {
	// Known says that times are those of commits, not the dates of the evidence.
	Known bool
	// Sampled says that the question was not resolved after every claim.
	Sampled bool
	// Truncated says that it has too many claims to follow them all.
	Truncated bool
	// ExpiredBefore, unless it is 0, is the time before which the history has expired.
	ExpiredBefore uint64
	// Periods are newest first.
	Periods []period
	// Events are the periods and the decisions in one list, newest first.
	Events []historyEvent
	// Older and Earlier are the addresses of the decisions and of the periods that it has no room for.
	Older, Earlier string
}

// historyEvent is a period or a decision.
type historyEvent struct {
	At       uint64
	Period   *period
	Decision *decisionRow
}

// follows reports whether an event stands above a decision. The decisions are placed from the newest on.
func (e historyEvent) follows(d *decisionRow) bool {
	if e.At != d.At {
		return e.At > d.At
	}
	return e.Period == nil || e.Period.logIndex == 0 || e.Period.logIndex >= d.LogIndex
}

// period is a stretch of time with one answer and one verdict.
type period struct {
	From   uint64
	Answer answer
	// URL opens that answer. It is empty if another one followed within the second, which is all that an address can name.
	URL string
	// Sources are those of the claims that began it.
	Sources []string
	// Cause says what began it. Only the timeline by storage knows that.
	Cause string
	// logIndex is that of the entry that began it, or 0.
	logIndex uint64
	// Latest says that no claim began the period: age or a retraction did, at
	// some time up to From.
	Latest bool
	// X and Width place the period on the timeline, in percent.
	X, Width float64
}

// history lists the answers to a question with the decisions among them, by when things were stored or by their dates.
func (v *visit) history(query client.Query, known bool, current answer) (*historyView, error) {
	until := query.KnownAt
	if !known && query.AsOf != nil && (until == nil || *query.AsOf < *until) {
		until = query.AsOf
	}

	decisions, older, err := v.decisionsOn(question{query.Subject, query.Predicate}, until)
	if err != nil {
		return nil, err
	}

	view := &historyView{Known: known, Older: older}
	if known {
		decisions, err = view.readTimeline(v, query, decisions)
	} else {
		err = view.sampleDates(v, query, decisions, current)
	}
	if err != nil {
		return nil, err
	}

	for i := range view.Periods {
		view.Events = append(view.Events, historyEvent{At: view.Periods[i].From, Period: &view.Periods[i]})
	}
	for i := range decisions {
		d := &decisions[i]
		later := 0
		for later < len(view.Events) && view.Events[later].follows(d) {
			later++
		}
		view.Events = slices.Insert(view.Events, later, historyEvent{At: d.At, Decision: d})
	}
	return view, nil
}

// readTimeline reads a page of the node's timeline, and returns the decisions that fall within it.
func (view *historyView) readTimeline(v *visit, query client.Query, decisions []decisionRow) ([]decisionRow, error) {
	query.AsOf, query.Limit, query.Cursor = nil, rowsPerPage, v.Param("steps")
	got, err := v.api.Timeline(v.ctx, query)
	if err != nil {
		return nil, err
	}

	view.Truncated = got.Truncated
	if got.NextCursor != "" {
		view.Earlier = v.With("steps", got.NextCursor)
	}
	if got.Horizon != nil {
		view.ExpiredBefore = got.Horizon.KnownAt
	}
	if len(got.Steps) == 0 {
		return nil, nil
	}

	for i := range got.Steps {
		view.Periods = append(view.Periods, v.periodOf(&got.Steps[i]))
	}

	start, end := got.Steps[len(got.Steps)-1].At, cmp.Or(got.Steps[0].Until, got.To)
	view.place(end)
	return slices.DeleteFunc(decisions, func(d decisionRow) bool { return d.At > end || d.At < start && view.Earlier != "" }), nil
}

func (v *visit) periodOf(step *v1.AnswerStep) period {
	p := period{
		From: step.At, logIndex: step.LogIndex, Answer: answer{&step.Answer}, Cause: eventtext.Cause(step),
		Latest: step.Cause == v1.CauseAge || step.Cause == v1.CauseHorizon,
	}
	if step.Until != step.At {
		p.URL = v.With("history", "", "steps", "", "as_of", "", "known_at", inAddress(step.At))
	}

	for _, e := range step.Events {
		if e.Assertion == nil || v.isInternal(e.Assertion) {
			continue
		}
		if name := v.sourceTitle(e.Assertion); !slices.Contains(p.Sources, name) {
			p.Sources = append(p.Sources, name)
		}
	}
	return p
}

func inAddress(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }

// sampleDates resolves a question at the dates of its claims and decisions, up to the current answer.
func (view *historyView) sampleDates(v *visit, query client.Query, decisions []decisionRow, current answer) error {
	claims, err := v.everyClaim(query, "")
	if err != nil {
		return err
	}

	end := *cmp.Or(query.AsOf, new(uint64(v.now.Unix())))
	times := changeTimes(claims.Assertions, end)
	for _, d := range decisions {
		times = append(times, min(d.At, end))
		if d.ValidUntil != 0 {
			times = append(times, min(d.ValidUntil, end))
		}
	}
	slices.Sort(times)
	times = slices.Compact(times)

	view.Sampled = len(times) > historySamples || claims.NextCursor != ""
	record := func(at uint64, a answer, latest bool) {
		if len(view.Periods) == 0 || view.Periods[0].Answer.Text != a.Text || view.Periods[0].Answer.Verdict != a.Verdict {
			url := v.With("history", "", "as_of", inAddress(at))
			view.Periods = slices.Insert(view.Periods, 0, period{From: at, Answer: a, URL: url, Latest: latest})
		}
	}
	for pending := sample(times, historySamples); len(pending) > 0; {
		at := pending[0]
		pending, query.AsOf = pending[1:], &at
		then, err := v.api.Answer(v.ctx, query)
		if from := horizonIn(err); from > at { // the history begins again there
			later, _ := slices.BinarySearch(times, from+1)
			pending = sample(slices.Concat([]uint64{from}, times[later:]), historySamples)
			view.ExpiredBefore, view.Periods = from, nil
			continue
		}
		if err != nil {
			return err
		}
		record(at, answer{&then.Answer}, false)
	}

	record(end, current, true)
	view.place(end)
	return nil
}

// horizonIn returns the date from which on a question can be asked, if an error says that its history has expired.
func horizonIn(err error) uint64 {
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok || refusal.HistoryExpired == nil {
		return 0
	}
	return refusal.HistoryExpired.AsOf
}

// changeTimes are the dates up to end at which claims began or ceased to count.
func changeTimes(claims []v1.Assertion, end uint64) (times []uint64) {
	for i := range claims {
		times = append(times, claims[i].Timestamp)
		q := qualifiers(&claims[i])
		for _, limit := range []*int64{q.From, q.Until} {
			if limit != nil {
				times = append(times, uint64(max(*limit, 0)))
			}
		}
	}
	return slices.DeleteFunc(times, func(at uint64) bool { return at > end })
}

// sample picks up to n evenly spaced times, including the first and the last.
func sample(times []uint64, n int) []uint64 {
	if len(times) <= n {
		return times
	}
	picked := make([]uint64, n)
	for i := range picked {
		picked[i] = times[i*(len(times)-1)/(n-1)]
	}
	return picked
}

// place keeps one percent for each period, so that the briefest can still be seen.
func (view *historyView) place(end uint64) {
	start := view.Periods[len(view.Periods)-1].From
	perSecond := 99 / float64(max(end-start, 1))
	for i := range view.Periods {
		p := &view.Periods[i]
		p.X, p.Width = float64(p.From-start)*perSecond, max(float64(end-p.From)*perSecond, 1)
		end = p.From
	}
}
