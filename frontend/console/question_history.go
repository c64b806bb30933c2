package console

import (
	"cmp"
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
	// Periods are newest first.
	Periods []period
}

// period is a stretch of time with one answer and one verdict.
type period struct {
	From    uint64
	Value   value
	Verdict verdict
	Voices  uint64
	URL     string
	// Latest says that no claim began the period: age, a retraction or a decision did, at
	// some time up to From.
	Latest bool
	// X and Width place the period on the timeline, in percent.
	X, Width float64
}

// history resolves a question at the times of its claims, up to the current answer.
func (v *visit) history(query client.Query, known bool, current *v1.Resolution) (*historyView, error) {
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
	if known && current.Settled != nil {
		times = append(times, min(current.Settled.At, end))
	}
	slices.Sort(times)
	times = slices.Compact(times)

	view := &historyView{Known: known, Sampled: len(times) > historySamples || claims.NextCursor != ""}
	record := func(at uint64, r *v1.Resolution, latest bool) {
		annotations := r.Beside
		if annotations.Settled != nil && annotations.Settled.At > at {
			annotations.Settled = nil
		}
		p := period{From: at, Verdict: verdictOf(r.Status, annotations), Voices: r.Explanation.Voices, Latest: latest}
		if annotations.Settled != nil {
			p.Value = v.value(query.Predicate, annotations.Settled.Value)
		} else if r.Winner != nil {
			p.Value = v.value(query.Predicate, r.Winner.Object)
		}
		p.URL = v.With("history", "", axis, time.Unix(int64(at), 0).UTC().Format(time.RFC3339))
		if len(view.Periods) == 0 || view.Periods[0].Value != p.Value || view.Periods[0].Verdict != p.Verdict {
			view.Periods = slices.Insert(view.Periods, 0, p)
		}
	}
	query.Limit = 1
	for _, at := range sample(times, historySamples) {
		*bound = &at
		r, err := v.api.Resolve(v.ctx, query.Lens, query)
		if err != nil {
			return nil, err
		}
		record(at, r, false)
	}
	record(end, current, true)
	view.place(end)
	return view, nil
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
