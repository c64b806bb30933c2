package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// DecisionDetail is what RulesV4 read of a Decision.
type DecisionDetail struct {
	// Itemized is assertion.Settlement.Itemized.
	Itemized bool
	// Rulings has one for each decided value, those of the newest decision first.
	Rulings []assertion.Ruling
}

// Rulings returns the decided values of the input, and none if it has no decision.
func (in *Input) Rulings() []assertion.Ruling {
	if in.Rules.Decision == nil {
		return nil
	}
	return in.decisionDetail().Rulings
}

func (in *Input) decisionDetail() *DecisionDetail {
	d := in.Rules.Decision
	if d.Detail == nil || in.Version < RulesV4 {
		return &DecisionDetail{Rulings: []assertion.Ruling{{Value: d.Value, LogIndex: d.Index}}}
	}
	return d.Detail
}

// Says reports whether a source gives a value, or denies it, in a claim that it has not taken back.
// A number within the tolerance will do, even if it is grouped with others. With a nil source,
// any source will do, and only then can an input from sums tell.
func (in *Input) Says(source *assertion.Hash, v assertion.DecidedValue) bool {
	value, meaning, same := in.countsAs(v.Value), in.meanings(), in.equality()
	if in.Source == FromAggregates {
		return !v.Denied && slices.ContainsFunc(in.Tally.Values, func(t assertion.ValueTally) bool { return t.Object == value && t.Voices() > 0 })
	}
	for i, s := range slices.Concat(in.statements, in.overtaken) {
		inGroup := s.value == value || i >= len(in.statements) && meaning(s.value) == meaning(v.Value)
		if s.denies != v.Denied || !inGroup && (source == nil || !same(s.claim.Object, v.Value)) {
			continue
		}
		for one := range singleStatements([]statement{s}) {
			if source == nil || one.claim.RestsOn(*source) {
				return true
			}
		}
	}
	return false
}

// VoicesAgainst counts the voices that contradict one of the values of a decision. Its other values do not.
func (in *Input) VoicesAgainst(v assertion.DecidedValue, decided []assertion.DecidedValue) (voices uint64) {
	values, value := in.relations(), in.countsAs(v.Value)
	var accepted []assertion.ObjectValue
	for _, other := range decided {
		if !other.Denied && !values.many {
			accepted = append(accepted, in.countsAs(other.Value))
		}
	}
	for i := range in.Tally.Values {
		t := &in.Tally.Values[i]
		if v.Denied && (t.Object == value || values.contains(value, t.Object)) ||
			!v.Denied && !slices.ContainsFunc(append(accepted, value), func(a assertion.ObjectValue) bool { return !values.exclude(a, t.Object) }) {
			voices += t.Voices()
		}
	}
	for i := 0; in.Denied != nil && !v.Denied && i < len(in.Denied.Values); i++ {
		if t := &in.Denied.Values[i]; t.Object == value || values.contains(t.Object, value) {
			voices += t.Voices()
		}
	}
	return voices
}

// Overrules reports whether a decision on a value takes the place of an earlier one, where a predicate
// has many values. It does if both are about the same value, or if one accepts "none" and the other a value.
func (in *Input) Overrules(later, earlier assertion.DecidedValue) bool {
	values := in.relations()
	return in.SameValues([]Value{{Object: later.Value}}, []Value{{Object: earlier.Value}}) ||
		values.many && !later.Denied && !earlier.Denied && values.exclude(later.Value, earlier.Value)
}

// decided returns the judgement with the decided values first. Other values stay if they can hold with
// those, unless the decision is the whole answer.
func (j *judge) decided(answer []shownValue, undecided *Judgement) *Judgement {
	d := j.in.decisionDetail()
	var rulings []assertion.Ruling
	var ruled []shownValue
	for _, r := range d.Rulings {
		if !slices.ContainsFunc(rulings, func(later assertion.Ruling) bool {
			return j.in.Overrules(assertion.DecidedValue{Value: later.Value, Denied: later.Denied}, assertion.DecidedValue{Value: r.Value, Denied: r.Denied})
		}) {
			rulings, ruled = append(rulings, r), append(ruled, shownValue{Candidate: j.candidateOf(r.Value), denied: r.Denied})
		}
	}
	with, rest := slices.Clone(ruled), answer
	if d.Itemized && j.values.many {
		rest = j.despiteNone(answer, ruled)
	}
	for _, s := range rest {
		coexists := j.values.many || j.inLists[s.Object] && !d.Itemized
		overruled := func(r shownValue) bool { return r.Object == s.Object || !r.denied && j.contradict(r.Object, s.Object) }
		if coexists && !j.in.Rules.IsUnknown(s.Object) && !slices.ContainsFunc(ruled, overruled) {
			with = append(with, s)
		}
	}
	out, _ := j.judgement(with)
	out.Verdict, out.Newer = Settled, nil
	var why string
	for i, r := range rulings {
		v := &out.Shown[i]
		v.Object, v.Verdict = r.Value, Settled
		challenge := j.challenge(r, ruled[i], len(rulings) > 1)
		if challenge == "" && !r.Compared && i == 0 && d.Itemized && !j.values.many && j.addedSince(ruled, r.LogIndex) {
			challenge = " A claim with another value was stored after the decision."
		}
		if challenge != "" {
			v.Verdict, out.Verdict = Challenged, Challenged
		}
		if i < maxExplained || why == "" {
			why += challenge
		}
	}
	if d.Itemized && j.values.many {
		j.judgeRest(out, len(ruled), why)
		return out
	}
	out.Reason = "A reviewer has settled the question on " + j.quoteSome(out.Shown[:len(ruled)]) + "." + why
	agrees := !slices.ContainsFunc(ruled, func(r shownValue) bool { return !isShown(answer, r.Object, r.denied) })
	if len(answer) > 0 && (!agrees || d.Itemized && undecided.Verdict != Tied && len(answer) > len(ruled)) {
		out.Reason += " Without the decision, the answer would be " + j.quoteSome(undecided.Shown) + "."
	}
	return out
}

// despiteNone returns the answer of the evidence. If a decision has overruled its "none", it returns
// the values that have lost to that instead, since nobody has decided on them.
func (j *judge) despiteNone(answer, ruled []shownValue) []shownValue {
	if len(j.none) == 0 || !isShown(answer, j.none[0].Object, false) || !slices.ContainsFunc(ruled, func(r shownValue) bool { return r.denied == isNone(r.Object) }) {
		return answer
	}
	rest := slices.DeleteFunc(slices.Clone(answer), func(s shownValue) bool { return !s.denied })
	for i := range j.ranked {
		if c := &j.ranked[i]; !isNone(c.Object) && j.denials[c.Object] != lost {
			rest = append(rest, shownValue{Candidate: c, tied: isShown(answer, c.Object, true)})
		}
	}
	return rest
}

// maxExplained bounds the decided values whose challenges a reason explains.
const maxExplained = 3

// candidateOf returns the candidate that a value counts for, or one without any support.
func (j *judge) candidateOf(value assertion.ObjectValue) *Candidate {
	value = j.in.countsAs(value)
	for _, known := range [][]Candidate{j.ranked, j.deniedOnly} {
		if i := slices.IndexFunc(known, func(c Candidate) bool { return c.Object == value }); i >= 0 {
			return &known[i]
		}
	}
	return &Candidate{Object: value}
}

// challenge says on which grounds a decided value is challenged, and is empty if it is not.
func (j *judge) challenge(r assertion.Ruling, s shownValue, oneOfSeveral bool) (why string) {
	decision := "the decision"
	if oneOfSeveral {
		decision += " on " + j.quote(r.Value)
	}
	if !r.Compared {
		why = j.challengeByEvents(r, s, decision)
	}
	for _, ground := range []struct {
		holds    bool
		sentence string
	}{
		{r.Opposed && r.Compared, "A source that did not contradict %s when it was made now does."},
		{r.Changed, "A source that contradicted %s now does so with another value."},
		{r.Repeated && j.in.changes(), "A source has contradicted %s again, and this is a fact that changes."},
		{r.Repeated && !j.in.changes(), "A source has agreed with %s since it was made, but contradicts it now."},
		{r.Weakened && !r.Abandoned, "At least half of the support for %s is gone."},
		{r.Abandoned, "The question had sources when %s was made, and has none left that gives a value."},
		{r.Lapsed, "A claim that %s cites has stopped counting, and its source no longer says the same."},
	} {
		if ground.holds {
			why += " " + fmt.Sprintf(ground.sentence, decision)
		}
	}
	if r.Regrouped {
		why += " Its row has been split since, or merged with one that was decided differently."
	}
	return why
}

// challengeByEvents is the rule for a ruling whose states nobody has compared: that of receipts before
// RulesV5, and of questions with more claims than a node reads.
func (j *judge) challengeByEvents(r assertion.Ruling, s shownValue, decision string) (why string) {
	verb := "gave"
	later := func(c statement) bool { return c.lastIndex() > r.LogIndex }
	contradicted := !s.denied && slices.ContainsFunc(j.statementsAgainst(s.Object), later)
	if !s.denied && j.in.Version >= RulesV4 { // what only another rival has overtaken still speaks against the decision
		contradicted = contradicted || slices.ContainsFunc(j.outdatedStatements, func(c statement) bool {
			return later(c) && !c.denies && j.values.exclude(s.Object, c.value)
		})
	}
	if s.denied {
		verb, contradicted = "denied", slices.ContainsFunc(j.in.statements, func(c statement) bool {
			return later(c) && !c.denies && (c.value == s.Object || j.values.contains(s.Object, c.value))
		})
	}
	if contradicted {
		why += " A claim that contradicts " + decision + " was stored after it."
	} else if r.Opposed {
		why += " More " + j.voice() + "s contradict " + decision + " than when it was made."
	}
	if r.Dropped {
		why += " The last source that " + verb + " " + j.quote(r.Value) + " no longer does."
	}
	return why
}

// addedSince reports whether a value that a whole answer lacks was stated after a log index. A list
// that has the decided values and one more contradicts none of them.
func (j *judge) addedSince(whole []shownValue, index uint64) bool {
	return j.sourceAnswers != nil && slices.ContainsFunc(j.in.statements, func(c statement) bool {
		return !c.denies && c.lastIndex() > index && !slices.ContainsFunc(whole, func(s shownValue) bool { return !j.values.exclude(s.Object, c.value) })
	})
}

// judgeRest completes a judgement whose first values are decided, while the others keep the verdicts of their
// evidence. Its verdict is never stronger than Settled, since the decided values may have rivals.
func (j *judge) judgeRest(out *Judgement, decided int, why string) {
	out.Reason = "A reviewer has decided on " + j.quoteSome(out.Shown[:decided]) + "." + why
	var contested []Value
	for _, v := range out.Shown[decided:] {
		if v.Verdict == Confirmed || v.Verdict == SingleSource {
			continue
		}
		contested = append(contested, v)
		if why == "" {
			out.Verdict = Weaker(out.Verdict, v.Verdict)
		}
	}
	if len(contested) > 0 {
		out.Reason += " Nobody has decided on " + j.quoteSome(contested) + ", on which the sources disagree."
	} else if len(out.Shown) > decided {
		out.Reason += " The other values are those that the sources give."
	}
}
