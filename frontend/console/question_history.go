package console

import (
	"cmp"
	"errors"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// historySamples bounds how often a question is resolved for its history.
const historySamples = 24

// historyView is how the answer to a question has changed.
type historyView struct {
	// Known says that times are those of commits, not the dates of the evidence.
	Known bool
	// Sampled says that the question was not resolved after every claim.
	Sampled bool
	// ExpiredBefore, unless it is 0, is the time before which the history has expired.
	ExpiredBefore uint64
	// Periods are newest first.
	Periods []period
	// Events are the periods and the decisions in one list, newest first.
	Events []historyEvent
	// Older is the address of the decisions that it has no room for.
	Older string
}

// historyEvent is a period or a decision.
type historyEvent struct {
	At       uint64
	Period   *period
	Decision *decisionRow
}

// period is a stretch of time with one answer and one verdict.
type period struct {
	From   uint64
	Answer answer
	URL    string
	// Latest says that no claim began the period: age or a retraction did, at
	// some time up to From.
	Latest bool
	// X and Width place the period on the timeline, in percent.
	X, Width float64
}

// history resolves a question at the times of its claims and decisions, up to the current answer.
func (v *visit) history(query client.Query, known bool, current answer) (*historyView, error) {
	decisions, older, err := v.decisionsOn(question{query.Subject, query.Predicate})
	if err != nil {
		return nil, err
	}
	claims, err := v.everyClaim(query, "")
	if err != nil {
		return nil, err
	}
	axis, bound := "as_of", &query.AsOf
	if known {
		axis, bound = "known_at", &query.KnownAt
	}
	end := *cmp.Or(*bound, new(uint64(v.now.Unix())))
	times := changeTimes(claims.Assertions, known, end)
	for _, d := range decisions {
		times = append(times, min(d.At, end))
	}
	slices.Sort(times)
	times = slices.Compact(times)

	view := &historyView{Known: known, Older: older, Sampled: len(times) > historySamples || claims.NextCursor != ""}
	record := func(at uint64, a answer, latest bool) {
		if len(view.Periods) == 0 || view.Periods[0].Answer.Text != a.Text || view.Periods[0].Answer.Verdict != a.Verdict {
			url := v.With("history", "", axis, time.Unix(int64(at), 0).UTC().Format(time.RFC3339))
			view.Periods = slices.Insert(view.Periods, 0, period{From: at, Answer: a, URL: url, Latest: latest})
		}
	}
	for pending := sample(times, historySamples); len(pending) > 0; {
		at := pending[0]
		pending, *bound = pending[1:], &at
		then, err := v.api.Answer(v.ctx, query)
		if from := horizonOn(axis, err); from > at { // the history begins again there
			later, _ := slices.BinarySearch(times, from+1)
			pending = sample(slices.Concat([]uint64{from}, times[later:]), historySamples)
			view.ExpiredBefore, view.Periods = from, nil
			continue
		}
		if err != nil {
			return nil, err
		}
		record(at, answer{&then.Answer}, false)
	}
	record(end, current, true)
	view.place(end)
	for i := range view.Periods {
		view.Events = append(view.Events, historyEvent{At: view.Periods[i].From, Period: &view.Periods[i]})
	}
	for i := range decisions {
		view.Events = append(view.Events, historyEvent{At: decisions[i].At, Decision: &decisions[i]})
	}
	slices.SortStableFunc(view.Events, func(a, b historyEvent) int { return cmp.Compare(b.At, a.At) })
	return view, nil
}

// horizonOn returns from when on a question can be asked along an axis, if an error says that its history has expired.
func horizonOn(axis string, err error) uint64 {
	refusal, ok := errors.AsType[*client.Error](err)
	switch {
	case !ok || refusal.HistoryExpired == nil:
		return 0
	case axis == "known_at":
		return refusal.HistoryExpired.KnownAt
	}
	return refusal.HistoryExpired.AsOf
}

// changeTimes are the times up to end at which claims began or ceased to count.
func changeTimes(claims []v1.Assertion, known bool, end uint64) (times []uint64) {
	for i := range claims {
		if known {
			times = append(times, claims[i].CommittedAt)
			continue
		}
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
