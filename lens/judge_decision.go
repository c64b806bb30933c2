package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// A reviewer's decision goes before the evidence. It consists of rulings, each of which accepts or denies one value.
// The judge first answers as if there were no decision, and then puts the ruled values in front of that answer.
//
//	a predicate with one value                         shown             verdict
//	the label says 20, and a forum says 44             20 or 44          that of the evidence
//	a reviewer accepts 20                              20                settled
//	a clinic says 50, and was not against 20 before    20                challenged
//
//	a predicate with many values
//	two sources give milk and nuts                     milk, nuts        confirmed
//	a reviewer denies nuts                             not nuts, milk    settled
//	a reviewer accepts nuts, which overrules that      nuts, milk        settled
//
// So a challenge changes the verdict, and never the value. A decision is itemized if it names its values one by one.
// For a predicate with many values it then leaves the others to the evidence, and otherwise it is the whole answer.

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
		hasVoices := func(t assertion.ValueTally) bool { return t.Object == value && t.Voices() > 0 }
		return !v.Denied && slices.ContainsFunc(in.Tally.Values, hasVoices)
	}

	for i, s := range slices.Concat(in.statements, in.overtaken) {
		isOvertaken := i >= len(in.statements) // so it is in no group, and only its meaning tells
		inGroup := s.value == value || isOvertaken && meaning(s.value) == meaning(v.Value)
		isAboutValue := inGroup || source != nil && same(s.claim.Object, v.Value)
		if s.denies != v.Denied || !isAboutValue {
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
	if v.Denied {
		return voicesWhere(in.Tally.Values, func(given assertion.ObjectValue) bool { return given == value || values.contains(value, given) })
	}

	accepted := []assertion.ObjectValue{value}
	for _, other := range decided {
		if !other.Denied && !values.many {
			accepted = append(accepted, in.countsAs(other.Value))
		}
	}

	fitsNoAccepted := func(given assertion.ObjectValue) bool {
		return !slices.ContainsFunc(accepted, func(a assertion.ObjectValue) bool { return !values.exclude(a, given) })
	}
	voices = voicesWhere(in.Tally.Values, fitsNoAccepted)
	if in.Denied != nil {
		voices += voicesWhere(in.Denied.Values, func(denied assertion.ObjectValue) bool { return denied == value || values.contains(denied, value) })
	}
	return voices
}

// voicesWhere sums the voices of the values that pass a test.
func voicesWhere(tallies []assertion.ValueTally, passes func(assertion.ObjectValue) bool) (voices uint64) {
	for i := range tallies {
		if passes(tallies[i].Object) {
			voices += tallies[i].Voices()
		}
	}
	return voices
}

// Overrules reports whether a decision on a value takes the place of an earlier one, where a predicate
// has many values. It does if both are about the same value, or if one accepts "none" and the other a value.
func (in *Input) Overrules(later, earlier assertion.DecidedValue) bool {
	values := in.relations()
	if in.SameValues([]Value{{Object: later.Value}}, []Value{{Object: earlier.Value}}) {
		return true
	}

	bothAccept := !later.Denied && !earlier.Denied
	return values.many && bothAccept && values.exclude(later.Value, earlier.Value)
}

// decided returns the judgement with the decided values first. Other values stay if they can hold with
// those, unless the decision is the whole answer.
func (j *judge) decided(answer []shownValue, undecided *Judgement) *Judgement {
	d := j.in.decisionDetail()
	leavesOthers := d.Itemized && j.values.many
	isWholeAnswer := d.Itemized && !j.values.many

	rulings, ruled := j.rulingsInForce(d.Rulings)
	with, rest := slices.Clone(ruled), answer
	if leavesOthers {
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
		standsForUncomparedAnswer := isWholeAnswer && i == 0 && !r.Compared
		if challenge == "" && standsForUncomparedAnswer && j.addedSince(ruled, r.LogIndex) {
			challenge = " A claim with another value was stored after the decision."
		}
		if challenge != "" {
			v.Verdict, out.Verdict = Challenged, Challenged
		}
		if i < maxExplained || why == "" {
			why += challenge
		}
	}

	if leavesOthers {
		j.judgeRest(out, len(ruled), why)
		return out
	}

	out.Reason = "A reviewer has settled the question on " + j.quoteSome(out.Shown[:len(ruled)]) + "." + why
	differsFromEvidence := slices.ContainsFunc(ruled, func(r shownValue) bool { return !isShown(answer, r.Object, r.denied) })
	dropsValues := isWholeAnswer && undecided.Verdict != Tied && len(answer) > len(ruled)
	if len(answer) > 0 && (differsFromEvidence || dropsValues) {
		out.Reason += " Without the decision, the answer would be " + j.quoteSome(undecided.Shown) + "."
	}
	return out
}

// rulingsInForce returns the rulings that no later one has overruled, and the value of each.
func (j *judge) rulingsInForce(newestFirst []assertion.Ruling) (rulings []assertion.Ruling, ruled []shownValue) {
	for _, r := range newestFirst {
		overrulesIt := func(later assertion.Ruling) bool {
			return j.in.Overrules(assertion.DecidedValue{Value: later.Value, Denied: later.Denied}, assertion.DecidedValue{Value: r.Value, Denied: r.Denied})
		}
		if !slices.ContainsFunc(rulings, overrulesIt) {
			rulings = append(rulings, r)
			ruled = append(ruled, shownValue{Candidate: j.candidateOf(r.Value), denied: r.Denied})
		}
	}
	return rulings, ruled
}

// despiteNone returns the answer of the evidence. If a decision has overruled its "none", it returns
// the values that have lost to that instead, since nobody has decided on them.
func (j *judge) despiteNone(answer, ruled []shownValue) []shownValue {
	evidenceSaysNone := len(j.none) > 0 && isShown(answer, j.none[0].Object, false)
	overrulesNone := func(r shownValue) bool { return r.denied == isNone(r.Object) } // it denies "none", or accepts a value
	if !evidenceSaysNone || !slices.ContainsFunc(ruled, overrulesNone) {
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
	if j.contradictedSince(s, r.LogIndex) {
		why += " A claim that contradicts " + decision + " was stored after it."
	} else if r.Opposed {
		why += " More " + j.voice() + "s contradict " + decision + " than when it was made."
	}

	verb := "gave"
	if s.denied {
		verb = "denied"
	}
	if r.Dropped {
		why += " The last source that " + verb + " " + j.quote(r.Value) + " no longer does."
	}
	return why
}

// contradictedSince reports whether a statement against a decided value was stored after a log index.
func (j *judge) contradictedSince(s shownValue, index uint64) bool {
	isLater := func(c statement) bool { return c.lastIndex() > index }
	if s.denied {
		givesIt := func(c statement) bool {
			return isLater(c) && !c.denies && (c.value == s.Object || j.values.contains(s.Object, c.value))
		}
		return slices.ContainsFunc(j.in.statements, givesIt)
	}

	if slices.ContainsFunc(j.statementsAgainst(s.Object), isLater) {
		return true
	}

	// What only another rival has overtaken still speaks against the decision.
	givesRival := func(c statement) bool { return isLater(c) && !c.denies && j.values.exclude(s.Object, c.value) }
	return j.in.Version >= RulesV4 && slices.ContainsFunc(j.outdatedStatements, givesRival)
}

// addedSince reports whether a value that a whole answer lacks was stated after a log index. A list
// that has the decided values and one more contradicts none of them.
func (j *judge) addedSince(whole []shownValue, index uint64) bool {
	addsValue := func(c statement) bool {
		fitsIt := func(s shownValue) bool { return !j.values.exclude(s.Object, c.value) }
		return !c.denies && c.lastIndex() > index && !slices.ContainsFunc(whole, fitsIt)
	}
	return j.sourceAnswers != nil && slices.ContainsFunc(j.in.statements, addsValue)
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
