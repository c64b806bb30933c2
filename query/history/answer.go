package history

import (
	"math"
	"slices"
	"sort"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Answer is the answer after a moment. It can be compared with earlier ones until its History closes it.
type Answer struct {
	Moment
	query.FullOutcome
	// index is that of the moment.
	index     int
	reader    query.Reader
	question  query.QuestionInput
	judgement *lens.Judgement
	// said is nil until sources has been called.
	said *sources
}

// HasEarlier reports whether the answer at the moment before can be asked for.
func (a *Answer) HasEarlier() bool { return a.index > 0 && a.question.Expired == nil }

// Follows reports whether the answer has the value and the verdict of an earlier one.
func (a *Answer) Follows(earlier *Answer) bool {
	return a.Answer.Text == earlier.Answer.Text && a.Answer.Verdict == earlier.Answer.Verdict && earlier.question.Expired == nil &&
		query.SameValues(&a.question.Input, earlier.FullOutcome, a.FullOutcome)
}

// Last returns the answer at the end of the history.
func (h *History) Last() (*Answer, error) { return h.after(len(h.starts) - 1) }

// After returns the answer after the last moment up to a given one.
func (h *History) After(m Moment) (*Answer, error) {
	later := sort.Search(len(h.starts), func(i int) bool { return h.momentAt(i).compare(m) > 0 })
	return h.after(max(later-1, 0))
}

// after answers the question as it stood after a moment. For the last moment of a second, that is the very
// state of known_at, with whatever else has happened in that second.
func (h *History) after(i int) (*Answer, error) {
	m := h.momentAt(i)
	switch {
	case i == len(h.starts)-1 || h.momentAt(i+1).At > m.At:
		return h.answer(i, Moment{m.At, math.MaxUint64}, m.At)
	case m.Index == 0:
		return h.answer(i, Moment{m.At - 1, math.MaxUint64}, m.At)
	}
	return h.answer(i, m, m.At)
}

// JustBefore returns the answer just before the moment that follows another answer, with the evidence as old as it was then.
func (h *History) JustBefore(earlier *Answer) (*Answer, error) {
	if !earlier.mayAge() {
		return earlier, nil
	}

	m := h.momentAt(earlier.index + 1)
	if m.Index == 0 {
		return h.answer(earlier.index, Moment{m.At - 1, math.MaxUint64}, m.At-1)
	}
	return h.answer(earlier.index, Moment{m.At, m.Index - 1}, m.At)
}

// answer answers the question at a time, from what was committed up to a second and a log index.
func (h *History) answer(i int, known Moment, at uint64) (*Answer, error) {
	if err := h.r.Step(); err != nil {
		return nil, err
	}

	past := h.r.On(h.r.Whole.Past(known.At, known.Index).(query.View))
	past.At, past.KnownAt = at, &known.At
	past.View = &neededClaims{past.View, h, known}
	a := &Answer{Moment: h.momentAt(i), index: i, reader: past}
	h.open = append(h.open, a)

	ask := h.req.Ask
	ask.WithSources, ask.Terse, ask.Explain, ask.Receipt, ask.Scan = true, h.req.valuesOnly, false, false, v1.MaxScannedClaims
	q, resolution, err := past.ResolveOneOfMany(ask, h.req.Lens)
	if err != nil {
		return nil, err
	}

	a.question, a.judgement, a.Taken = q, resolution.Judgement, q.Taken(resolution.Judgement)
	if h.req.valuesOnly {
		h.readsMore = h.readsMore || !a.readsOnlyClaims()
		return a, nil
	}

	a.FullOutcome, err = past.OutcomeFrom(ask, &a.question, resolution)
	if err != nil {
		return nil, err
	}
	if a.Answer.Unlisted > 0 && h.forgetsFrom != (Moment{}) && h.forgetsFrom.compare(known) <= 0 {
		a.Answer.UnlistedAtLeast = true
	}
	if a.Answer.Verdict == v1.VerdictNone && q.Elsewhen > 0 { // the lens would count only those that it was given
		a.Answer.Reason = "No claim holds at this time."
	}
	return a, nil
}

// neededClaims is a view of the past that lists only those claims on the question which its answer may depend on.
type neededClaims struct {
	query.View
	history *History
	known   Moment
}

// fewClaims is up to how many claims are fetched by their hashes even if a scan would read no others.
const fewClaims = 32

// Claims implements query.View.
func (v *neededClaims) Claims(f assertion.Filter, most, scan int) (claims []*assertion.Claim, scanned int, truncated bool, _ error) {
	h := v.history
	wantsOthers := f.Superseded || f.Agent != nil || f.AsOf != nil || f.SubjectPrefix
	if h.Truncated || wantsOthers || !slices.Contains(h.subjects, f.Subject) || !slices.Contains(h.predicates, f.Predicate) {
		return v.View.Claims(f, most, scan)
	}

	names := assertion.Question{Subject: f.Subject, Predicate: f.Predicate}
	var needed []assertion.Hash
	needless := h.skipped
	for _, c := range slices.Backward(h.claims) {
		if c.isNeededAt(v.known) && c.names == names {
			needed = append(needed, c.hash)
		} else if c.needlessFrom != (Moment{}) {
			needless++
		}
	}
	if len(needed) > max(fewClaims, needless) {
		return v.View.Claims(f, most, scan)
	}
	if len(needed) > most {
		return nil, 0, true, nil
	}

	for _, hash := range needed {
		c, err := v.Get(hash)
		if err != nil {
			return nil, 0, false, err
		}
		if err := h.r.Meter.Add(c.Size()); err != nil {
			return nil, 0, false, err
		}

		if f.Match(c) {
			claims = append(claims, c)
		}
	}
	return claims, len(needed), false, nil
}
