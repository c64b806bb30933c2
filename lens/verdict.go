package lens

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// AnswerVerdict says in a word how well the shown values of an answer are supported.
type AnswerVerdict string

// The verdicts.
const (
	// Confirmed means two or more independent sources, and no rival.
	Confirmed AnswerVerdict = "confirmed"
	// SingleSource means one source, and no rival.
	SingleSource AnswerVerdict = "single_source"
	// Leading means dissent below disputedFrom, or an update that no second source has confirmed.
	Leading AnswerVerdict = "leading"
	// Disputed means more dissent.
	Disputed AnswerVerdict = "disputed"
	// Tied means that values which exclude each other have about the same support.
	Tied AnswerVerdict = "tied"
	// Settled means that a reviewer has decided.
	Settled AnswerVerdict = "settled"
	// Challenged means that the sources for or against a decided value have changed since the decision.
	Challenged AnswerVerdict = "challenged"
	// Unclaimed means that nothing is claimed.
	Unclaimed AnswerVerdict = "none"
)

// disputedFrom is the dissent from which a value is Disputed.
const disputedFrom = 0.11

// tiedWithin is the part by which the support of tied values may differ.
const tiedWithin = 0.01

// worstFirst orders the verdicts. A decision ranks below Confirmed so that a chain of answers shows
// that it rests on one.
var worstFirst = []AnswerVerdict{Unclaimed, Tied, Disputed, Challenged, Leading, SingleSource, Settled, Confirmed}

// Weaker returns the weaker of two verdicts.
func Weaker(a, b AnswerVerdict) AnswerVerdict {
	if slices.Index(worstFirst, b) < slices.Index(worstFirst, a) {
		return b
	}
	return a
}

// Open reports whether a rival of the shown values may well be right.
func (v AnswerVerdict) Open() bool { return v == Tied || v == Disputed || v == Challenged }

// Ruled reports whether a preferred source takes the question out of the queue of disputes.
func (j *Judgement) Ruled() bool {
	return j.Preferred != nil && !j.Preferred.Divided && j.Verdict != Challenged
}

// Waits reports whether the question waits for a person.
func (j *Judgement) Waits() bool { return j.Verdict.Open() && !j.Ruled() }

// status is a verdict of the evidence in the words of version 0.2.
func (v AnswerVerdict) status() Status {
	switch v {
	case Confirmed, SingleSource:
		return Unanimous
	case Leading:
		return Agreed
	case Unclaimed:
		return NoClaims
	}
	return Contested
}

// backing is what some voices weigh: with their age, and as they were stated.
type backing struct {
	aged, stated   float64
	voices, newest uint64
}

func (b *backing) add(o backing) {
	*b = backing{b.aged + o.aged, b.stated + o.stated, b.voices + o.voices, max(b.newest, o.newest)}
}

func (c *Candidate) backing() backing { return backing{c.Support, c.Stated, c.Voices, c.Newest} }
func (d Denial) backing() backing     { return backing{d.Support, d.Stated, d.Voices, d.Newest} }

func backingOf(v *assertion.ValueTally) backing { return denialOf(v).backing() }

// balance is what stands for and against a value.
type balance struct{ pro, contra backing }

// part is the part of the weight that is against. Where nothing has any weight, voices count.
func (b balance) part(pro, contra float64) float64 {
	if pro+contra == 0 {
		pro, contra = float64(b.pro.voices), float64(b.contra.voices)
	}
	if contra == 0 {
		return 0
	}
	return rounded(contra / (pro + contra))
}

func (b balance) agedDissent() float64 { return b.part(b.pro.aged, b.contra.aged) }

// dissent is the aged figure if somebody has chosen a decay. Otherwise it is the larger of the aged
// and the unaged one, since a contradiction does not go away by getting old.
func (j *judge) dissent(b balance) float64 {
	if _, chosen := j.in.Rules.decay(); chosen {
		return b.agedDissent()
	}
	return max(b.agedDissent(), b.part(b.pro.stated, b.contra.stated))
}

// balanceOf weighs a shown value against what contradicts it.
func (j *judge) balanceOf(c *Candidate, denied bool) balance {
	if denied {
		b := balance{c.Denied.backing(), c.backing()}
		for i := 0; len(j.deniedRanges) > 0 && i < len(j.ranked); i++ {
			if j.values.contains(c.Object, j.ranked[i].Object) {
				b.contra.add(j.ranked[i].backing())
			}
		}
		return b
	}
	b := balance{c.backing(), c.Denied.backing()}
	for _, d := range j.deniedRanges {
		if j.values.contains(d.Object, c.Object) {
			b.contra.add(backingOf(d))
		}
	}
	if !j.values.many || j.in.Version < RulesV4 { // of many values none is outdated, and version 3 counts "none" twice here
		b.contra.add(j.against(c.Object, j.outdated))
	}
	if j.sourceAnswers == nil {
		b.contra.add(j.against(c.Object, j.ranked))
	} else {
		for _, v := range j.in.tally(j.answersWithout(c.Object), false).Values {
			b.contra.add(backingOf(&v))
		}
	}
	b.contra.add(j.contradictionsInside(c.Object))
	return b
}

// against adds up the candidates that exclude a value.
func (j *judge) against(value assertion.ObjectValue, others []Candidate) (sum backing) {
	if j.values.many && !isNone(value) { // only "none" excludes it, and most predicates have no such claim
		others = j.none
	}
	for i := range others {
		other := others[i].backing()
		switch {
		case !j.values.exclude(value, others[i].Object):
		case j.values.many: // one source may stand behind all of them
			sum = backing{max(sum.aged, other.aged), max(sum.stated, other.stated), max(sum.voices, other.voices), max(sum.newest, other.newest)}
		default:
			sum.add(other)
		}
	}
	return sum
}

// contradictionsInside adds up the values inside a range that contradict the strongest one there.
func (j *judge) contradictionsInside(value assertion.ObjectValue) backing {
	if j.values.many || len(j.ranked) < 3 || !j.values.isRange(value) {
		return backing{}
	}
	aged, _ := j.insideBy(value, func(c *Candidate) float64 { return c.Support })
	stated, _ := j.insideBy(value, func(c *Candidate) float64 { return c.Stated })
	return backing{aged.aged, stated.stated, max(aged.voices, stated.voices), max(aged.newest, stated.newest)}
}

// insideBy returns the values inside a range that contradict the strongest one by some measure,
// and their sum. If the strongest is a range too, the same goes for the values inside that.
func (j *judge) insideBy(value assertion.ObjectValue, strength func(*Candidate) float64) (sum backing, contrary map[*Candidate]bool) {
	var inside []*Candidate
	for i := range j.ranked {
		if c := &j.ranked[i]; j.values.contains(value, c.Object) {
			inside = append(inside, c)
		}
	}
	slices.SortStableFunc(inside, func(a, b *Candidate) int { return compareSums(strength(b), strength(a)) })
	for _, c := range inside {
		if j.contradict(value, c.Object) {
			sum.add(c.backing())
			if contrary == nil {
				contrary = map[*Candidate]bool{}
			}
			contrary[c] = true
		} else if j.values.contains(value, c.Object) {
			value = c.Object
		}
	}
	return sum, contrary
}

// verdictOf is the verdict on one shown value by the evidence.
func (j *judge) verdictOf(s shownValue, b balance) AnswerVerdict {
	switch sources := j.sources(s, b.pro.voices); {
	case s.tied:
		return Tied
	case j.dissent(b) >= disputedFrom:
		return Disputed
	case b.contra.voices > 0, sources < 2 && j.overtookOthers(s):
		return Leading
	case sources < 2:
		return SingleSource
	}
	return Confirmed
}

// sources counts the independent sources among the voices of a shown value.
func (j *judge) sources(s shownValue, voices uint64) int {
	if !j.in.Rules.Agents {
		return int(min(voices, math.MaxInt32))
	}
	origins := map[assertion.Hash]bool{}
	for one := range singleStatements(j.statementsOn(s.Object, s.denied)) {
		origins[one.origin] = true
	}
	return len(origins)
}

// overtookOthers reports whether a shown value has overtaken what another source gave.
func (j *judge) overtookOthers(s shownValue) bool {
	if len(j.in.overtaken) == 0 {
		return false
	}
	overtaken, _ := j.in.overtake(j.in.overtaken, func(u *update) bool { return u.side == side{s.Object, s.denied} }, j.in.contradiction())
	return len(overtaken) > 0
}

// tied reports whether two values are tied under a lens, and neither is held back as a guess.
func (in *Input) tied(l Lens, a, b *Candidate) bool {
	return tied(l, a, b) && in.guesses[a.Object] == in.guesses[b.Object]
}

// tied reports whether two values have about the same support, and the lens does not separate them.
func tied(l Lens, a, b *Candidate) bool {
	near := func(x, y float64) bool { return math.Abs(x-y) <= tiedWithin*max(x, y) }
	switch l.(type) {
	case recency: // the log orders claims of the same second
		return false
	case authority:
		if a.Tiers[0].Class != b.Tiers[0].Class {
			return false
		}
	}
	return near(a.Support, b.Support) && near(a.Score, b.Score)
}
