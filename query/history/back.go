package history

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// While the sources only repeat themselves, nothing changes but the dates of what they say. If just those repeat that
// give the answer, it can only get stronger: a scanner's "open" may come to overtake last week's "fixed", but then it
// stays ahead. So the answers at both ends of such a run tell about all between them. If they are the same, so were
// the others. If they differ, there was one change, and a search finds it.
//
// A caller that compares only values can pass over more: any repetition where dates decide nothing, and any claim
// while a decision gives the value.

// Back goes back from an answer that HasEarlier, by one moment or by a run of them. first is the earliest answer that
// it has found to be the same, and may be later itself. If the one before that differs, it is returned as earlier.
func (h *History) Back(later *Answer, same func(*Answer) bool) (first, earlier *Answer, err error) {
	start := later.index
	for start > 0 && h.canPass(start, later) {
		start--
	}

	first = later
	earlier, err = h.after(min(start, later.index-1))
	if err != nil {
		return nil, nil, err
	}
	if same(earlier) {
		return earlier, nil, nil
	}

	for stride := 1; first.index-earlier.index > 1; stride *= 2 { // the first repetition is the likeliest to change it
		between, err := h.after(earlier.index + min(stride, (first.index-earlier.index)/2))
		if err != nil {
			return nil, nil, err
		}

		if same(between) {
			first = between
		} else {
			earlier = between
		}
	}
	return first, earlier, nil
}

// canPass reports whether a moment belongs to a run that ends with some answer.
func (h *History) canPass(i int, end *Answer) bool {
	events := h.eventsAt(i)
	if !end.readsOnlyClaims() || slices.ContainsFunc(events, func(e event) bool { return e.effect == changesRules }) {
		return false
	}
	if h.req.valuesOnly && h.isDecided(end) {
		return true
	}

	for _, e := range events {
		if e.effect == changesClaims {
			return false
		}

		said := end.sources(h.req.valuesOnly)
		ageless := said.unanimous && len(end.Taken) <= 1
		switch {
		case ageless:
		case h.isDecided(end) && (said.count == 1 || !end.question.Changes()): // nothing is overtaken, so a challenge stays
		case e.effect == changesAgeing:
			return false
		case h.req.valuesOnly && said.datesDecideNothing:
		case !said.fadeAlike, e.effect == repeats && said.dissents[*e.source]:
			return false
		}
	}
	return true
}

// readsOnlyClaims reports whether the lens does without votes, epochs and what is learnt in the background.
func (a *Answer) readsOnlyClaims() bool {
	return !a.question.Truncated && needsOnlyClaims(a.question.Lens)
}

func needsOnlyClaims(l lens.Lens) bool {
	return l.Needs()&^(lens.NeedsTally|lens.NeedsNewest|lens.NeedsClaims) == 0
}

// isDecided reports whether a decision gives all values of an answer, whatever is claimed.
func (h *History) isDecided(a *Answer) bool {
	rules := &a.question.Rules
	return rules.Decision != nil && !a.isMany() && (!h.lists || rules.Decision.Detail.Itemized)
}

func (a *Answer) isMany() bool {
	return assertion.ManyValued(a.question.Predicate, a.question.Rules.Description)
}

// mayAge reports whether the answer may change without any event.
func (a *Answer) mayAge() bool {
	if !a.readsOnlyClaims() || len(a.question.Rules.Description.Preferred()) > 0 { // who speaks for a source depends on the date
		return true
	}

	said := a.sources(a.Outcome == nil)
	return said.fade && !(said.unanimous && len(a.Taken) <= 1)
}

// sources says how the sources of a question stand to an answer.
type sources struct {
	// dissents has those that say anything else than just its values. The others may say nothing.
	dissents  map[assertion.Hash]bool
	unanimous bool
	// count is that of the sources that say anything.
	count int
	// fade says that some of their claims do, and fadeAlike that all keep their proportions.
	fade, fadeAlike bool
	// datesDecideNothing says that the values would be the same if their current claims had any other dates.
	datesDecideNothing bool
}

// sources compares values by their spelling, unless byMeaning is set.
func (a *Answer) sources(byMeaning bool) *sources {
	if a.said != nil {
		return a.said
	}

	const year = 365 * 24 * 60 * 60
	q := &a.question
	decay, rates := q.Rules.Ageing(), map[float64]bool{}
	values, seen := map[assertion.Hash][]lens.Value{}, map[sourceValue]bool{}
	for _, voice := range lens.Said(q.Predicate, q.Stated, q.At, q.Rules) {
		c := voice.Claim
		rates[decay.Of(c).Left(c.SourceClass, 1, 0, year)] = true

		said := sourceValue{c.SourceHash, lens.Value{Object: c.Object, Denied: c.Qualifiers().Denies}}
		if !seen[said] {
			seen[said], values[c.SourceHash] = true, append(values[c.SourceHash], said.Value)
		}
	}

	s := &sources{dissents: map[assertion.Hash]bool{}, count: len(values), fadeAlike: len(rates) <= 1}
	s.fade = len(rates) > 1 || len(rates) == 1 && !rates[1]
	for source, own := range values {
		isSpelledSo := len(own) == len(a.Taken) && !slices.ContainsFunc(a.Taken, func(v lens.Value) bool {
			return !seen[sourceValue{source, lens.Value{Object: v.Object, Denied: v.Denied}}]
		})
		if !isSpelledSo && !(byMeaning && a.hasValues(own)) {
			s.dissents[source] = true
		}
	}

	s.unanimous, s.datesDecideNothing = len(s.dissents) == 0, a.datesDecideNothing(s.fade)
	a.said = s
	return s
}

type sourceValue struct {
	source assertion.Hash
	lens.Value
}

// hasValues reports whether the answer gives just some values, in any spelling. A number within the tolerance is another value.
func (a *Answer) hasValues(values []lens.Value) bool {
	exact := lens.Input{Rules: a.question.Rules}
	if d := exact.Rules.Description; d != nil && d.Tolerance != "" {
		exact.Rules.Description = new(*d)
		exact.Rules.Description.Tolerance = ""
	}
	return exact.SameValues(values, a.Taken)
}

// datesDecideNothing is true for an answer of the default lens that has no rivals, or that leads by support which does not fade.
func (a *Answer) datesDecideNothing(fades bool) bool {
	q, j := &a.question, a.judgement
	grouped := q.Grouping.Any() || q.Rules.Description != nil && q.Rules.Description.Tolerance != ""
	witnessed := slices.ContainsFunc(q.Stated, func(c *assertion.Claim) bool { return extracted.Witnessed(&c.Assertion) })
	if q.Lens.Name() != query.DefaultLens || q.Changes() || grouped || witnessed || j.Verdict == lens.Tied || q.Rules.Decision != nil {
		return false
	}

	others := slices.Concat(j.Rivals, j.Compatible)
	switch {
	case a.isMany():
		return len(others) == 0
	case len(j.Shown) != 1:
		return false
	case j.Preferred != nil:
		return !j.Preferred.Divided && !fades
	}

	const clearLead = 0.98 // values within a hundredth are tied
	isClose := func(v lens.Value) bool {
		return v.Support >= clearLead*j.Shown[0].Support && !q.Rules.IsUnknown(v.Object)
	}
	return !fades && !slices.ContainsFunc(others, isClose)
}
