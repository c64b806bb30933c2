package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
	"github.com/stemedb/stemedb/lens/internal/sorted"
)

// Judgement is the answer to a question from RulesV3 on. A lens only ranks the values; what is shown of
// them, and with which verdict, is worked out in the same way for every lens.
type Judgement struct {
	// Shown are the values that answer the question, a decided one first.
	Shown []Value
	// Rivals contradict a shown value, and Compatible are the other values and denials. Both
	// are in the lens's order.
	Rivals, Compatible []Value
	// Previous held before the shown values did, newest first.
	Previous []Value
	// Newer is the rival that has the newest evidence, if that is newer than all for a shown value.
	// In a tie among separate claims, it may be the newest of the tied values.
	Newer *Value
	// Verdict and Dissent are the worst among the shown values. An outvoted rival can make them worse.
	Verdict AnswerVerdict
	Dissent float64
	// Preferred is nil unless a preferred source has given shown values.
	Preferred *Preference
	// Reason says in plain sentences why this is the answer. It counts sources, and ReasonNaming names them.
	Reason string
	// wording says where Reason counts sources.
	wording wording
}

// Value is one value of a Judgement.
type Value struct {
	Object assertion.ObjectValue
	// Denied says that this stands for "not Object". The figures are then those of the denials.
	Denied bool
	// Continues says of a tied value that it is in one list with the value before it, and no alternative to that.
	Continues bool
	// Verdict and Dissent are set for shown values.
	Verdict AnswerVerdict
	Dissent float64
	// Support, Share, Voices and Newest are as in a Candidate.
	Support, Share float64
	Voices, Newest uint64
}

// judge makes the Judgement of the values that a lens has ranked.
type judge struct {
	in     *Input
	lens   Lens
	values relations
	// ranked are the stated values in the lens's order, and none is "no value" among them, if stated.
	ranked, none []Candidate
	// deniedOnly are the values that nobody states, but somebody denies.
	deniedOnly []Candidate
	// deniedRanges are the denials that also deny the values inside theirs.
	deniedRanges []*assertion.ValueTally
	// denials says how the denials of a value fare against it.
	denials map[assertion.ObjectValue]contestResult
	// sourceAnswers are the answers of the sources; nil unless one of them is a list.
	sourceAnswers []sourceAnswer
	// inLists are the values that some source gives together with others.
	inLists map[assertion.ObjectValue]bool
	// contested counts the statements that were weighed against single values.
	contested int
	// outdated are the values that only a rival has overtaken. They cannot win, but they are dissent.
	outdated           []Candidate
	outdatedStatements []statement
	// outvoted is the rival that the dissent of the last judgement is due to, if no shown value has as much.
	outvoted *Candidate
	// preferring says that a preferred source gives the answer.
	preferring bool
	// witnessed are the sides that come first because an assistant has done or seen them.
	witnessed []side
	// byValue indexes in.statements.
	byValue map[side][]statement
}

type side struct {
	value  assertion.ObjectValue
	denies bool
}

type sides = few.Map[side, bool]

// shownValue is a value that answers the question.
type shownValue struct {
	*Candidate
	denied, tied, continues bool
}

// judge completes a Resolution whose values a lens has ranked. It moves back those that cannot be
// the answer. If the lens's usual reason would then be false, it gives the reason itself.
func (in *Input) judge(l Lens, ranked []Candidate, r *Resolution) []Candidate {
	j := judge{in: in, lens: l, values: in.relations(), ranked: ranked, sourceAnswers: in.sourceAnswers()}
	var first assertion.ObjectValue
	if len(ranked) > 0 {
		first = ranked[0].Object
	}
	j.inLists = valuesInLists(j.sourceAnswers)
	j.weighDenials()
	j.findWitnessed()
	preferred, vetoes := j.findPreferred()
	j.reorder()
	answer, preferred := j.prefer(j.choose(), preferred)
	for i, s := range answer {
		s.Holds = !s.denied && !j.in.Rules.IsUnknown(s.Object) && (i == 0 || !j.contradict(answer[0].Object, s.Object))
	}
	j.preferring = preferred != nil
	judgement, balances := j.judgement(answer)
	if j.preferring && (judgement.Verdict == Confirmed || judgement.Verdict == SingleSource) { // a more precise value does not outvote a range
		preferred.Outvoted = false
	}
	r.Conflict = j.conflict(judgement, balances)
	if !in.Terse && j.preferring {
		judgement.wording = j.preferredReason(judgement, balances, preferred, vetoes)
	} else if !in.Terse {
		judgement.wording = j.reason(judgement, balances, first)
	}
	if !in.Terse && len(vetoes) > 0 {
		judgement.wording.sentence(j.vetoReason(vetoes[0]))
	}
	judgement.Reason = judgement.wording.String()
	if j.preferring || len(answer) > 1 || len(answer) == 1 && (answer[0].denied || answer[0].Object != first) {
		r.Explanation.Decision = judgement.Reason
	}
	r.Judgement = judgement
	if in.Rules.Decision != nil {
		if in.undecided != nil { // numbers are grouped around the decided ones here
			judgement, r.Conflict = in.undecided.Judgement, in.undecided.Conflict
		}
		r.Judgement = j.decided(answer, judgement)
	}
	j.markPreferred(r.Judgement, preferred)
	if len(ranked) == 0 {
		return j.deniedOnly
	}
	return ranked
}

// reorder moves back the guesses that only ageing has put ahead, behind those the values that are ruled out by
// their denials, and "unknown" to the end.
// Of values that the lens does not separate, the more precise comes first.
func (j *judge) reorder() {
	rank := func(c *Candidate) int {
		switch {
		case j.in.Rules.IsUnknown(c.Object):
			return 2
		case j.denials[c.Object] == lost:
			return 1
		}
		return 0
	}
	slices.SortStableFunc(j.ranked, func(a, b Candidate) int { return cmp.Compare(rank(&a), rank(&b)) })
	open := slices.IndexFunc(j.ranked, func(c Candidate) bool { return rank(&c) > 0 })
	if open < 0 {
		open = len(j.ranked)
	}
	j.in.holdBackGuesses(j.lens, j.ranked[:open], j.contradict)
	if j.in.Version >= RulesV4 {
		j.in.ties.order(sorted.Leading(j.ranked, func(a, b *Candidate) bool { return rank(b) == 0 && j.in.tied(j.lens, a, b) }))
	}
	for i := 1; i < len(j.ranked) && rank(&j.ranked[i]) == 0; i++ {
		if first, c := &j.ranked[0], &j.ranked[i]; j.in.tied(j.lens, first, c) && j.values.contains(first.Object, c.Object) {
			*first, *c = *c, *first
		}
	}
	j.putWitnessedFirst(j.ranked[:open])
	j.findNone()
}

func (j *judge) findNone() {
	if i := slices.IndexFunc(j.ranked, func(c Candidate) bool { return isNone(c.Object) }); i >= 0 {
		j.none = j.ranked[i : i+1]
	}
}

// choose returns the values that answer the question by the evidence.
func (j *judge) choose() (answer []shownValue) {
	open := 0
	for open < len(j.ranked) && !j.in.Rules.IsUnknown(j.ranked[open].Object) && j.denials[j.ranked[open].Object] != lost {
		open++
	}
	if open > 0 {
		answer = j.chooseAmong(j.ranked[:open])
	}
	for i, n := 0, len(answer); i < n; i++ {
		if j.denials[answer[i].Object] == drawn && answer[i].Denied.Voices > 0 {
			answer[i].tied = true
			answer = append(answer, shownValue{Candidate: answer[i].Candidate, denied: true, tied: true})
		}
	}
	if open == 0 || j.values.many { // otherwise the answer implies that the other values do not hold
		for _, denied := range [][]Candidate{j.ranked[open:], j.deniedOnly} {
			for i := range denied {
				if c := &denied[i]; c.Denied.Voices > 0 && (c.Voices == 0 || j.denials[c.Object] == lost) && !j.deniesShown(c, answer) {
					answer = append(answer, shownValue{Candidate: c, denied: true})
				}
			}
		}
	}
	if len(answer) == 0 && len(j.ranked) > 0 {
		answer = append(answer, shownValue{Candidate: &j.ranked[0]}) // nobody knows
	}
	return answer
}

// deniesShown reports whether a denied range has a value inside that holds all the same.
func (j *judge) deniesShown(c *Candidate, answer []shownValue) bool {
	return len(j.deniedRanges) > 0 && slices.ContainsFunc(answer, func(s shownValue) bool { return !s.denied && j.values.contains(c.Object, s.Object) })
}

// maxTied bounds the values that are shown as tied. Any further ones are rivals.
const maxTied = 100

// chooseAmong returns the lens's winner, what is tied with it, and what can hold together with it.
func (j *judge) chooseAmong(open []Candidate) []shownValue {
	first := &open[0]
	answer, afterNone := []shownValue{{Candidate: first}}, isNone(first.Object)
	withFirst := j.alwaysWith(first.Object)
	for i := 1; i < len(open); i++ {
		switch c := &open[i]; {
		case j.yieldsToWitness(c):
		case len(answer) < maxTied && j.in.tied(j.lens, first, c) && j.contradict(first.Object, c.Object):
			answer[0].tied = true
			answer = append(answer, shownValue{Candidate: c, tied: true})
		case j.values.many:
			afterNone = afterNone || isNone(c.Object)
			if !afterNone || !isNone(c.Object) && j.in.tied(j.lens, c, &j.none[0]) {
				answer = append(answer, shownValue{Candidate: c})
			}
		case j.isWitnessed(c) && j.inLists[c.Object] && !j.contradict(first.Object, c.Object),
			withFirst[c.Object] && c.Denied.Voices == 0, j.inLists[c.Object] && j.holdsInList(c):
			answer = append(answer, shownValue{Candidate: c})
		}
	}
	if answer[0].tied && j.sourceAnswers != nil { // the other values of the winner's list are as tied as it is
		for i := range open {
			if c := &open[i]; len(answer) < maxTied && j.in.tied(j.lens, first, c) && j.inLists[c.Object] && !isShown(answer, c.Object, false) {
				answer = append(answer, shownValue{Candidate: c})
			}
		}
		for i := range answer {
			answer[i].tied = j.in.tied(j.lens, first, answer[i].Candidate)
		}
		j.keepListsTogether(answer)
	}
	return answer
}

func isShown(answer []shownValue, value assertion.ObjectValue, denied bool) bool {
	return slices.ContainsFunc(answer, func(s shownValue) bool { return s.Object == value && s.denied == denied })
}

func (c *Candidate) value(denied bool) Value {
	if denied {
		return Value{Object: c.Object, Denied: true, Support: c.Denied.Support, Voices: c.Denied.Voices, Newest: c.Denied.Newest}
	}
	return Value{Object: c.Object, Support: c.Support, Share: c.Share, Voices: c.Voices, Newest: c.Newest}
}

// judgement gives the shown values their verdicts, and sorts the others. The balances are
// those of the shown values, and then those of the outvoted ones.
func (j *judge) judgement(answer []shownValue) (*Judgement, []balance) {
	out, balances := &Judgement{Verdict: Unclaimed}, make([]balance, 0, len(answer))
	showing := new(sides)
	for _, s := range answer {
		showing.Set(side{s.Object, s.denied}, true)
	}
	replaced := j.sortOvertaken(showing)
	for i, s := range answer {
		balances = append(balances, j.balanceOf(s.Candidate, s.denied))
		v := s.value(s.denied)
		v.Verdict, v.Dissent, v.Continues = j.verdictOf(s, balances[i]), j.dissent(balances[i]), s.continues
		if i == 0 || Weaker(out.Verdict, v.Verdict) != out.Verdict {
			out.Verdict = v.Verdict
		}
		out.Shown, out.Dissent = append(out.Shown, v), max(out.Dissent, v.Dissent)
	}
	if len(answer) > 0 {
		j.addOthers(out, answer, showing)
		balances = append(balances, j.addOutvoted(out, showing)...)
	}
	if out.Newer == nil && j.in.Version >= RulesV4 {
		out.Newer = j.newerOfTied(out.Shown)
	}
	j.addPrevious(out, showing, replaced)
	return out, balances
}

// addOthers adds the values that are not shown.
func (j *judge) addOthers(out *Judgement, answer []shownValue, showing *sides) {
	first, newest := answer[0], uint64(0)
	for _, s := range answer {
		newest = max(newest, s.value(s.denied).Newest)
	}
	var inside map[*Candidate]bool
	if !j.values.many {
		_, inside = j.insideBy(first.Object, func(c *Candidate) float64 { return c.Support })
	}
	addRival := func(v Value, refuted uint64) {
		out.Rivals = append(out.Rivals, v)
		if v.Newest > max(newest, refuted) && j.in.ties.datesComparable(v, answer) {
			out.Newer, newest = &v, v.Newest
		}
	}
	var outdated []Candidate
	if len(j.outdated) > 0 { // a value may be both current and outdated
		current := positionsOf(j.ranked)
		outdated = slices.DeleteFunc(slices.Clone(j.outdated), func(c Candidate) bool { _, ok := current[c.Object]; return ok })
	}
	for _, others := range [][]Candidate{j.ranked, j.deniedOnly, outdated} {
		for i := range others {
			c := &others[i]
			held, denied := showing.At(side{c.Object, false}), showing.At(side{c.Object, true})
			switch {
			case c.Denied.Voices == 0, denied:
			case held, j.deniesShown(c, answer):
				addRival(c.value(true), 0)
			default:
				out.Compatible = append(out.Compatible, c.value(true))
			}
			switch {
			case held, c.Voices == 0:
			case denied, j.denials[c.Object] == lost, j.values.many && !j.in.Rules.IsUnknown(c.Object), j.values.exclude(first.Object, c.Object), inside[c]:
				addRival(c.value(false), c.Denied.Newest)
			default:
				out.Compatible = append(out.Compatible, c.value(false))
			}
		}
	}
}

// sortOvertaken returns the statements that a shown value or a denial has overtaken. Those that only
// a rival has overtaken stay dissent, or else one more rival could improve the verdict.
func (j *judge) sortOvertaken(showing *sides) (replaced []statement) {
	if len(j.in.overtaken) == 0 {
		return nil
	}
	replaced, outdated := j.in.overtake(j.in.overtaken, func(u *update) bool { return u.denies || u.ended || showing.At(u.side) }, j.in.contradiction())
	j.outdatedStatements = slices.DeleteFunc(outdated, func(s statement) bool { return showing.At(side{s.value, false}) })
	j.outdated = candidates(j.in.tally(j.outdatedStatements, false))
	for i := range j.outdated {
		j.outdated[i].Share = 0
	}
	return replaced
}

// addPrevious adds what held before: values whose period has ended, that a shown value has
// overtaken, or that a source gave before it gave a shown one. No source may still give them.
func (j *judge) addPrevious(out *Judgement, showing *sides, overtaken []statement) {
	if len(overtaken)+len(j.in.ended)+len(j.in.replaced) == 0 {
		return
	}
	var replaced []statement
	if len(j.in.replaced) > 0 {
		agreeing := slices.DeleteFunc(slices.Clone(j.in.statements), func(s statement) bool { return !showing.At(side{s.value, s.denies}) })
		replaced = j.in.withSourcesOf(j.in.replaced, agreeing)
	}
	current := map[assertion.ObjectValue]bool{}
	for i, v := range slices.Concat(out.Shown, out.Rivals, out.Compatible) {
		if !v.Denied || i < len(out.Shown) && (j.in.Version < RulesV4 || !j.in.changes()) {
			current[v.Object] = true
		}
	}
	earlier := slices.Concat(overtaken, j.in.ended, replaced)
	for _, c := range candidates(j.in.tally(earlier, false)) {
		if !current[c.Object] && !j.in.Rules.IsUnknown(c.Object) {
			out.Previous = append(out.Previous, Value{Object: c.Object, Support: c.Support, Voices: c.Voices, Newest: c.Newest})
		}
	}
	j.in.sortPrevious(out.Previous, earlier)
}

// conflict has the status of a verdict. Its figures are those of the values that contradict each other.
func (j *judge) conflict(judgement *Judgement, balances []balance) (c Conflict) {
	contradicting := j.ranked
	if len(judgement.Compatible) > 0 {
		compatible := map[assertion.ObjectValue]bool{}
		for _, v := range judgement.Compatible {
			compatible[v.Object] = compatible[v.Object] || !v.Denied
		}
		contradicting = slices.DeleteFunc(slices.Clone(j.ranked), func(c Candidate) bool { return compatible[c.Object] })
	}
	if j.sourceAnswers == nil {
		c = j.in.conflict(contradicting)
	}
	_, chosen := j.in.Rules.decay()
	aged, newestFor, newestAgainst := 0.0, uint64(0), uint64(0)
	for _, b := range balances {
		aged, newestFor, newestAgainst = max(aged, b.agedDissent()), max(newestFor, b.pro.newest), max(newestAgainst, b.contra.newest)
		if j.sourceAnswers == nil || b.contra.voices == 0 {
			continue
		}
		sides := []weight{{b.pro.stated, b.pro.voices}, {b.contra.stated, b.contra.voices}}
		if chosen {
			sides[0].support, sides[1].support = b.pro.aged, b.contra.aged
		}
		if one := conflictAmong(sides); one.Score >= c.Score {
			c = one
		}
	}
	c.Status, c.Aged = judgement.Verdict.status(), judgement.Verdict == Disputed && aged < disputedFrom
	c.Aged = c.Aged && newestAgainst < newestFor && judgement.Newer == nil // the newest evidence is not old
	return c
}

// Behind returns the claims behind a value of a Judgement, as they were written: one for each of
// at most so many sources, strongest first, but an original before its copies. For a value that no longer
// counts, it returns the claims that gave it. The input must hold its claims.
func (in *Input) Behind(v Value, most int) (claims []*assertion.Claim) {
	orders := in.memberOrders()
	among := func(value assertion.ObjectValue, lists ...[]statement) (found []statement) {
		for _, statements := range lists {
			for i := range statements {
				if s := &statements[i]; s.value == value && s.denies == v.Denied {
					found = s.appendStrongest(found, most, orders[0])
					if len(orders) > 1 && s.bundle != nil {
						found = s.appendStrongest(found, most, orders[1])
					}
				}
			}
		}
		return found
	}
	found := among(v.Object, in.statements)
	if len(found) == 0 && v.Voices > 0 && in.Rules.Decision == nil { // an earlier value is joined already
		found = among(v.Object, in.overtaken, in.ended, in.replaced)
	}
	if len(found) == 0 { // a decision may spell its value in another way
		found = among(in.countsAs(v.Object), in.statements)
	}
	if len(found) == 0 && v.Voices > 0 {
		found = among(v.Object, in.overtaken, in.ended, in.replaced)
	}
	slices.SortStableFunc(found, func(a, b statement) int {
		return cmp.Or(in.compareStrength(a, b), newestStatementFirst(a, b))
	})
	in.orderSources(found)
	sources := map[assertion.Hash]bool{}
	add := func(c *assertion.Claim) {
		if source := in.sourceOf(c); !sources[source] && len(claims) < most {
			sources[source], claims = true, append(claims, c)
		}
	}
	for _, s := range found {
		if own := in.sourceOf(s.claim); s.origin != own && !sources[own] && len(claims) < most {
			if i := slices.IndexFunc(found, func(o statement) bool { return in.sourceOf(o.claim) == s.origin }); i >= 0 {
				add(found[i].claim)
			}
		}
		add(s.claim)
	}
	return claims
}

// Previous returns the values that held before those of a Judgement, which may have been made from
// sums while this input has some of the claims.
func (in *Input) Previous(of *Judgement) []Value {
	if len(in.replaced)+len(in.ended) == 0 {
		return nil
	}
	out, showing := *of, new(sides)
	out.Shown = slices.Clone(of.Shown)
	for i, v := range of.Shown[:min(len(of.Shown), maxTied)] {
		out.Shown[i].Object = in.countsAs(v.Object)
		showing.Set(side{out.Shown[i].Object, v.Denied}, true)
	}
	out.Previous = nil
	(&judge{in: in}).addPrevious(&out, showing, nil)
	return out.Previous
}

// Spellings returns the stated values that count as a value of a Judgement, the one in the tally first.
func (in *Input) Spellings(v Value) []assertion.ObjectValue {
	if in.preferable != nil || slices.ContainsFunc(in.Rulings(), func(r assertion.Ruling) bool { return r.Value == v.Object }) { // which may be spelled in another way
		v.Object = in.countsAs(v.Object)
	}
	return append([]assertion.ObjectValue{v.Object}, in.Tally.Others[v.Object]...)
}
