package laws

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// This file judges the third law from a plain record of what was written. It must share no code with
// the package lens, or it would repeat that package's mistakes.

const day = 24 * 60 * 60

// noValue stands for a claim that its source does not know.
const noValue = -1

// entry is a claim as the test remembers it.
type entry struct {
	source, agent string
	value         float64
	denies        bool
	class         assertion.SourceClass
	confidence    float64
	// made is its timestamp. It holds between from and until, each of which may be zero for no bound.
	made, from, until uint64
	retracted         bool
	hash              assertion.Hash
}

// date is when the claim is news to other sources: when it was made, or else when its announced period begins.
func (e entry) date() uint64 { return max(e.made, e.from) }

// ledger is all that has happened on one question.
type ledger struct {
	entries            []entry
	revoked, withdrawn map[string]bool // agents and sources
	tolerance          float64
	changes            bool
}

// state is the claims that count at one moment, and the rules by which they are compared.
type state struct {
	claims []entry
	// visible also has the claims that were replaced, or whose period has ended.
	visible   []entry
	tolerance float64
	changes   bool
}

// at returns what counts at a time: the last word of each agent on each source. An agent either gives
// values or denies them, and its denials do not replace each other.
func (l *ledger) at(now uint64) state {
	visible := slices.DeleteFunc(slices.Clone(l.entries), func(e entry) bool {
		return e.retracted || l.revoked[e.agent] || l.withdrawn[e.source] || e.from > now
	})
	valid := withoutInterim(slices.DeleteFunc(slices.Clone(visible), func(e entry) bool { return e.until != 0 && e.until <= now }))
	s := state{visible: visible, tolerance: l.tolerance, changes: l.changes}
	for _, e := range valid {
		replaced := slices.ContainsFunc(valid, func(later entry) bool {
			return later.source == e.source && later.agent == e.agent && later.made > e.made && (!e.denies || later.value == e.value)
		})
		if !replaced {
			s.claims = append(s.claims, e)
		}
	}
	return s
}

// withoutInterim leaves out what an agent has said without a period while its last word was an announcement
// that had not begun. The claims hold now, and the oldest comes first.
func withoutInterim(claims []entry) (kept []entry) {
	begins := map[string]uint64{}
	for _, e := range claims {
		if e.denies || e.from != 0 || e.until != 0 || e.made >= begins[e.agent] {
			kept, begins[e.agent] = append(kept, e), e.from
		}
	}
	return kept
}

func (s state) where(keep func(entry) bool) []entry {
	return slices.DeleteFunc(slices.Clone(s.claims), func(e entry) bool { return !keep(e) })
}

func (s state) near(a, b float64) bool { return math.Abs(a-b) <= s.tolerance }

func (s state) supporting(value float64) []entry {
	return s.where(func(e entry) bool { return e.value != noValue && !e.denies && s.near(e.value, value) })
}

func (s state) contradicting(value float64) []entry {
	return s.where(func(e entry) bool { return e.value != noValue && s.near(e.value, value) == e.denies })
}

// mayBeOutdated reports whether a claim on a fact that changes has a successor: a later one of its own
// source, or a later one among some others that is of no weaker class.
func (s state) mayBeOutdated(e entry, others []entry) bool {
	return s.changes && (slices.ContainsFunc(s.claims, func(later entry) bool { return later.source == e.source && later.made > e.made }) ||
		slices.ContainsFunc(others, func(later entry) bool { return later.class <= e.class && later.date() >= e.date()+day }))
}

// rivals are the claims that contradict a value beyond doubt.
func (s state) rivals(value float64) []entry {
	return slices.DeleteFunc(s.contradicting(value), func(e entry) bool { return s.mayBeOutdated(e, s.supporting(value)) })
}

// weight adds up claims without ageing. Each source counts once, with its strongest claim.
func weight(claims []entry) (sum float64) {
	strongest := map[string]float64{}
	for _, e := range claims {
		strongest[e.source] = max(strongest[e.source], e.confidence*e.class.Weight())
	}
	for _, w := range strongest {
		sum += w
	}
	return sum
}

func countSources(claims []entry) int {
	sources := map[string]bool{}
	for _, e := range claims {
		sources[e.source] = true
	}
	return len(sources)
}

// ruling is a decision, with the state in which it was made.
type ruling struct {
	value float64
	cites []entry
	// made is later than the claims before the decision, and no later than those after it.
	made uint64
	then state
}

// ground returns a ground on which a decision has to be challenged now, or "" if there is none.
func (r *ruling) ground(now state) string {
	for _, e := range now.rivals(r.value) {
		repeats := slices.ContainsFunc(r.then.contradicting(r.value), func(old entry) bool {
			return old.source == e.source && old.denies == e.denies && (e.denies || now.near(old.value, e.value)) && (!now.changes || e.made < old.made+day)
		})
		if !repeats {
			return e.source + " contradicts it as it did not then"
		}
		if r.relapsed(now, e.source) {
			return e.source + " has agreed since, and contradicts it now"
		}
	}
	had := slices.DeleteFunc(r.then.supporting(r.value), func(e entry) bool { return r.then.mayBeOutdated(e, r.then.claims) })
	if len(had) > 0 && weight(r.remainingSupport(now)) <= weight(had)/2+1e-9 {
		return "it has lost half of its support"
	}
	for _, cited := range r.cites {
		agreeing := slices.Concat(now.supporting(r.value), now.supporting(cited.value))
		if !slices.ContainsFunc(agreeing, func(e entry) bool { return e.source == cited.source }) {
			return "it has lost " + cited.source + ", which it cites"
		}
	}
	if len(now.claims) == 0 && slices.ContainsFunc(r.then.claims, func(e entry) bool { return e.value != noValue }) {
		return "no source is left"
	}
	return ""
}

// relapsed reports whether a source has given the decided value since the decision, other than by giving it all along.
func (r *ruling) relapsed(now state, source string) bool {
	ofSource := func(e entry) bool { return e.source == source }
	if slices.ContainsFunc(r.then.supporting(r.value), ofSource) && slices.ContainsFunc(now.supporting(r.value), ofSource) {
		return false
	}
	return slices.ContainsFunc(now.visible, func(e entry) bool {
		return ofSource(e) && e.made >= r.made && e.value != noValue && !e.denies && now.near(e.value, r.value)
	})
}

// remainingSupport returns the claims for a decided value, and the earlier ones of the sources that have repeated
// it since the decision. A source that repeats itself challenges nothing, even if it is less sure than it was.
func (r *ruling) remainingSupport(now state) []entry {
	support := now.supporting(r.value)
	for _, old := range r.then.supporting(r.value) {
		if slices.ContainsFunc(support, func(e entry) bool { return e.source == old.source && e.made >= r.made }) {
			support = append(support, old)
		}
	}
	return support
}

// undisturbed reports whether no reading of the rule has a ground to challenge a decision. Between this and
// a ground lie the cases that the rule leaves open, such as a rival that has moved within the tolerance.
func (r *ruling) undisturbed(now state) bool {
	if now.changes || now.tolerance != r.then.tolerance || r.ground(now) != "" {
		return false
	}
	repeatedIn := func(claims []entry, e entry) bool {
		return slices.ContainsFunc(claims, func(o entry) bool { return o.source == e.source && o.value == e.value && o.denies == e.denies })
	}
	hasValue := func(e entry) bool { return e.value != noValue }
	return !slices.ContainsFunc(now.contradicting(r.value), func(e entry) bool { return !repeatedIn(r.then.claims, e) }) &&
		!slices.ContainsFunc(r.cites, func(e entry) bool { return !repeatedIn(now.claims, e) }) &&
		(slices.ContainsFunc(now.claims, hasValue) || len(r.then.claims) == 0)
}
