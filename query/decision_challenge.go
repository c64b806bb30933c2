package query

import (
	"bytes"
	"cmp"
	"errors"
	"iter"
	"maps"
	"math"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

// One rule challenges a decision: it compares the sources for and against each decided value when it was
// decided with those of now. This file has the rule. The earlier state comes from the decision itself
// (decision_state.go), or else from the log (decision_past.go). A source that has agreed in between and gone back
// looks the same in both states, so its claims since the decision are read too (decision_relapse.go).

// earlierState is what the sources said about a value when it was decided. It never changes once it is made.
type earlierState struct {
	// support is the weight for the value, and weights has that of each supporting source that is still known.
	support float64
	weights map[assertion.Hash]float64
	// rivals has what each source said against the value.
	rivals map[assertion.Hash][]rival
	// stated and known are as in lens.Sides.
	stated, known bool
	// subjects are those of the claims, which need not be names of the question any more.
	subjects []string
	// lapsed are the cited claims that had stopped counting. It is set only for a decision without a basis.
	lapsed []assertion.Hash
}

// rival is a value or a denial that contradicts a decided value, with the time at which it was stated.
type rival struct {
	value  assertion.ObjectValue
	denies bool
	date   uint64
}

func newEarlierState(sides lens.Sides) *earlierState {
	s := &earlierState{support: supportOf(sides.For), weights: map[assertion.Hash]float64{}, rivals: map[assertion.Hash][]rival{},
		stated: sides.Stated, known: sides.Known}
	subjects := map[string]bool{}
	for testimony := range sides.For {
		source := testimony.Claim.NamedSource()
		s.weights[source] = max(s.weights[source], weightOf(testimony.Claim))
		subjects[testimony.Claim.Subject] = true
	}
	for testimony := range sides.Against {
		c, source := testimony.Claim, testimony.Claim.NamedSource()
		s.rivals[source] = append(s.rivals[source], rival{c.Object, c.Qualifiers().Denies, cmp.Or(testimony.Date, c.Timestamp)})
		subjects[c.Subject] = true
	}
	s.subjects = slices.Collect(maps.Keys(subjects))
	return s
}

func weightOf(c *assertion.Claim) float64 { return c.SourceClass.Weight() * c.Confidence }

// supportOf adds up the weights of the voices behind some claims. Each voice counts with its strongest claim.
func supportOf(testimonies iter.Seq[lens.Testimony]) float64 {
	return supportUpTo(math.Inf(1), testimonies, weightOf)
}

// supportUpTo is supportOf by other weights. It stops once the sum is above enough.
func supportUpTo(enough float64, testimonies iter.Seq[lens.Testimony], weigh func(*assertion.Claim) float64) (support float64) {
	voices := map[assertion.Hash]float64{}
	for s := range testimonies {
		counted := voices[s.Voice]
		weight := max(counted, weigh(s.Claim))
		voices[s.Voice] = weight
		support += weight - counted
		if support > enough {
			break
		}
	}
	return support
}

// halfOf returns a little more than half of a support, because sums of the same weights differ with their order.
func halfOf(support float64) float64 { return support * (1 + 1e-9) / 2 }

// hasLostHalf reports whether a decided value has at most half of its earlier support. A source that has repeated
// the value since the decision has at least its earlier weight, so saying it less surely takes nothing away. The
// order of the log tells what came later, because a copy keeps that order but not the times.
func (then *earlierState) hasLostHalf(now lens.Sides, decided assertion.Position) bool {
	half := halfOf(then.support)
	return half > 0 && half >= now.LeastSupport && half >= supportUpTo(half, now.For, func(c *assertion.Claim) float64 {
		if c.Commit.Compare(decided) > 0 {
			return max(weightOf(c), then.weights[c.NamedSource()])
		}
		return weightOf(c)
	})
}

// enoughRivals is how many contrary claims are compared in any case. The others are compared only until
// one of them challenges the decision, so the reason may then lack a further ground.
const enoughRivals = 1000

// compare notes in a ruling how the sides of its value differ from what they were. It returns the
// strongest of the contrary claims that challenge the value, or nil if none does. relapsed is as in decision_relapse.go.
func (then *earlierState) compare(in *lens.Input, now lens.Sides, decided assertion.Position, relapsed func() map[assertion.Hash]bool,
	ruling *assertion.Ruling) (challenger *assertion.Claim) {
	ruling.Compared = true
	ruling.Weakened = then.hasLostHalf(now, decided)
	ruling.Abandoned = then.stated && !now.Stated || then.known && !now.Known
	same, compared := in.Equality(), 0
	for testimony := range now.Against {
		if compared >= enoughRivals && challenger != nil {
			break
		}
		compared++
		c := testimony.Claim
		earlier, denies := then.rivals[c.NamedSource()], c.Qualifiers().Denies
		said, lastSaid := false, uint64(0)
		for _, r := range earlier {
			if r.denies == denies && (r.value == c.Object || same(r.value, c.Object)) {
				said, lastSaid = true, max(lastSaid, r.date)
			}
		}
		switch {
		case len(earlier) == 0:
			ruling.Opposed = true
		case !said:
			ruling.Changed = true
		case testimony.Date > lastSaid && in.Changes(), relapsed()[c.NamedSource()]:
			ruling.Repeated = true
		default:
			continue
		}
		if challenger == nil || strongestFirst(c, challenger) < 0 {
			challenger = c
		}
	}
	return challenger
}

// strongestFirst orders claims by their weight, and then by nothing that depends on their dates.
func strongestFirst(a, b *assertion.Claim) int {
	if order := cmp.Or(cmp.Compare(weightOf(b), weightOf(a)), bytes.Compare(a.SourceHash[:], b.SourceHash[:])); order != 0 {
		return order
	}
	return a.Object.Compare(b.Object)
}

// noteChallenges marks the rulings of a question with the grounds on which they are challenged. Those do not
// depend on which of the claims the reader has asked for.
func (r Reader) noteChallenges(a Ask, q *QuestionInput, names []string, values []decidedValue) error {
	if err := r.noteRegrouping(a, q, names, values); err != nil {
		return err
	}
	now, err := r.wholeQuestion(a, q, names)
	if err != nil {
		return err
	}
	past := pastReader{r: r, now: now}
	for i, v := range values {
		ruling := &q.Rules.Decision.Detail.Rulings[i]
		then, listed, err := r.earlierStateOf(&past, v)
		if err != nil {
			return err
		}
		if then == nil {
			r.compareCounts(now, v, ruling)
			continue
		}
		sides := now.Sides(v.DecidedValue, wholeAnswer(v.by.Entry))
		var readErr error
		relapsed := sync.OnceValue(func() (sources map[assertion.Hash]bool) {
			sources, readErr = r.relapsedSources(now, then, sides, v)
			return sources
		})
		if c := then.compare(now.Input, sides, v.by.Commit.Position, relapsed, ruling); c != nil {
			q.challengers = append(q.challengers, challenger{v.Value, c})
		}
		if readErr != nil {
			return readErr
		}
		if !listed {
			r.completeByBasis(now, sides, v, ruling)
		}
		lapsed, err := r.lapsedCitations(now.Input, slices.Concat(now.names, then.subjects), v.by.Entry.Evidence)
		if err != nil {
			return err
		}
		before := then.lapsed
		if basis := v.by.Entry.Basis; basis != nil {
			before = slices.Concat(basis.Lapsed, endedBefore(now.Input, v.by))
		}
		ruling.Lapsed = slices.ContainsFunc(lapsed, func(h assertion.Hash) bool { return !slices.Contains(before, h) })
	}
	return nil
}

// wholeAnswer returns the values of a decision for lens.Input.Sides.
func wholeAnswer(s *assertion.Settlement) []assertion.DecidedValue {
	if !s.Itemized() {
		return nil
	}
	return s.Named()
}

// presentQuestion is a question under all of its names, with every claim that counts.
type presentQuestion struct {
	*lens.Input
	ask   Ask
	names []string
}

// hasEveryClaim is false for a question that is too large to be read.
func (q presentQuestion) hasEveryClaim() bool { return q.Source != lens.FromAggregates && !q.Truncated }

// wholeQuestion returns the input that a reader has got if that has every claim, and otherwise reads the
// question again.
func (r Reader) wholeQuestion(a Ask, q *QuestionInput, names []string) (_ presentQuestion, err error) {
	whole := presentQuestion{Input: &q.Input, names: names, ask: Ask{Aliases: true, Grouping: a.Grouping, Terse: true, EverySource: true}}
	whole.ask.Filter = assertion.Filter{Subject: a.Filter.Subject, Predicate: a.Filter.Predicate, AsOf: a.Filter.AsOf}
	if !a.Aliases {
		if whole.names, _, err = r.SubjectNames(whole.ask); err != nil {
			return whole, err
		}
	}
	a.Filter.AsOf = nil
	unfiltered := !Narrowed(a.Filter) && !a.Filter.Transitions && !a.Filter.Void && len(whole.names) == len(names) && !a.AgentVoices
	if unfiltered && whole.hasEveryClaim() {
		return whole, nil
	}
	rules, questions, err := r.RulesOf(whole.ask, whole.names)
	if err != nil {
		return whole, err
	}
	tooLarge, err := r.exceedsScan(questions)
	if err != nil {
		return whole, err
	}
	whole.ask.EverySource = !tooLarge
	var again QuestionInput
	read := false
	switch {
	case !tooLarge || !unfiltered:
		read, err = true, r.loadSupport(&again, whole.ask, questions, rules, lens.NeedsTally)
	case q.Truncated && len(questions) == 1 && whole.ask.Filter.AsOf == nil: // the sums know the claims that the scan has left out
		read, err = r.trySums(&again, whole.ask, questions, rules)
	}
	if read {
		whole.Input = &again.Input
	}
	return whole, err
}

// exceedsScan reports whether a question is known to have more claims than a scan reads.
func (r Reader) exceedsScan(questions []assertion.Question) (exceeds bool, err error) {
	for i := 0; i < len(questions) && !exceeds && err == nil; i++ {
		exceeds, err = r.View.HasMoreThan(questions[i].Subject, questions[i].Predicate, v1.MaxScannedClaims)
	}
	return exceeds, err
}

// earlierStateOf returns the state in which a value was decided, or nil if the question is too large to
// tell. listed says that the counts in the decision's basis have nothing to add to it.
func (r Reader) earlierStateOf(past *pastReader, v decidedValue) (then *earlierState, listed bool, err error) {
	if !past.now.hasEveryClaim() {
		return nil, false, nil
	}
	state, at := v.by.Entry.State(), v.position()
	if state == nil || at < 0 || !r.seesState(state) {
		then, err = past.stateOf(v)
		return then, false, err
	}
	if countsEnded(state, at, endedBefore(past.now.Input, v.by)) {
		then, err = past.stateOf(v)
		return then, true, err
	}
	if state.Listed {
		then, err = r.listedState(past.now.Input, state.Values[at])
	} else {
		then, err = past.stateOf(v)
	}
	if then == nil || err != nil {
		return nil, false, err
	}
	stored := *then // the claims may have been erased since, or be missing from a copy
	stored.support, stored.stated, stored.known = state.Values[at].Support, state.Stated, state.Known
	return &stored, state.Listed, nil
}

// endedBefore returns the claims that newer ones had already ended when a decision was made.
func endedBefore(now *lens.Input, s settlement) (ended []assertion.Hash) {
	at := s.Commit.At
	if state := s.Entry.State(); state != nil {
		at = state.At
	}

	for _, e := range now.Endings() {
		if e.By.Commit.Compare(s.Commit.Position) < 0 && !e.By.Qualifiers().HoldsAt(at) {
			ended = append(ended, e.Claim.Hash)
		}
	}
	return ended
}

// countsEnded reports whether the state of a decided value may count claims that had been ended, as one from before
// lens.RulesV8 does. Compared with that, they would seem to have gone since, and challenge the decision.
func countsEnded(state *assertion.DecisionState, at int, ended []assertion.Hash) bool {
	return slices.ContainsFunc(ended, func(h assertion.Hash) bool {
		return !state.Listed || slices.Contains(state.Values[at].For, h) || slices.Contains(state.Values[at].Against, h)
	})
}

// countedBasis returns the basis of a decided value, and the value's position in it. It returns nil if
// there is none, or if it counts claims outside the reader's scope.
func (r Reader) countedBasis(v decidedValue) (basis *assertion.DecisionBasis, at int) {
	basis, at = v.by.Entry.Basis, v.position()
	if basis == nil || at < 0 || basis.State != nil && !r.seesState(basis.State) {
		return nil, 0
	}
	return basis, at
}

// hasMoreRivals reports whether more voices contradict a value than its basis has counted.
func (q presentQuestion) hasMoreRivals(v decidedValue, basis *assertion.DecisionBasis, at int) bool {
	return at < len(basis.Against) && !q.Truncated && !q.ask.Grouping.Any() && q.VoicesAgainst(v.DecidedValue, v.by.Entry.Named()) > basis.Against[at]
}

// completeByBasis corrects a comparison with the log by the counts in the decision's basis. The log lacks
// what was erased, and that of a copy has other times and only the last of some records.
func (r Reader) completeByBasis(now presentQuestion, sides lens.Sides, v decidedValue, ruling *assertion.Ruling) {
	basis, at := r.countedBasis(v)
	if basis == nil {
		return
	}
	if !ruling.Opposed && !ruling.Changed && now.hasMoreRivals(v, basis, at) && hasMoreThan(basis.Against[at], sides.Against) {
		ruling.Opposed = true
	}
	if basis.State == nil && basis.Sourced[at] && !hasMoreThan(0, sides.For) && !now.Says(nil, v.DecidedValue) {
		ruling.Weakened = true
	}
}

func hasMoreThan(n uint64, testimonies iter.Seq[lens.Testimony]) bool {
	for range testimonies {
		if n == 0 {
			return true
		}
		n--
	}
	return false
}

// compareCounts does what can be done for a question whose claims cannot all be read. The lens then also
// takes any contrary claim that was stored after the decision for a challenge.
func (r Reader) compareCounts(now presentQuestion, v decidedValue, ruling *assertion.Ruling) {
	basis, at := r.countedBasis(v)
	if basis == nil || now.Truncated {
		return
	}
	ruling.Opposed = now.hasMoreRivals(v, basis, at)
	ruling.Dropped = basis.Sourced[at] && !now.Says(nil, v.DecidedValue)
	if basis.State != nil && !v.Denied && !ruling.Dropped && !now.ask.Grouping.Any() {
		half := halfOf(basis.State.Values[at].Support)
		ruling.Weakened = half > 0 && half >= now.StatedSupport(v.Value)
	}
}

// lapsedCitations returns the cited claims that are erased, or whose sources do not say the same in an input.
// Claims on other questions are left out, because a change there must not change this answer.
func (r Reader) lapsedCitations(in *lens.Input, subjects []string, cited []assertion.Hash) (lapsed []assertion.Hash, _ error) {
	for _, h := range cited {
		switch c, err := r.View.Get(h); {
		case errors.Is(err, cluster.ErrErased):
			lapsed = append(lapsed, h)
		case errors.Is(err, cluster.ErrNotFound):
		case err != nil:
			return nil, err
		case slices.Contains(subjects, c.Subject) && slices.Contains(assertion.PredicateNames(in.Predicate, in.Rules.Description), c.Predicate) &&
			!in.Says(new(c.NamedSource()), assertion.DecidedValue{Value: c.Object, Denied: c.Qualifiers().Denies}):
			lapsed = append(lapsed, h)
		}
	}
	return lapsed, nil
}

// HasLostSupport reports whether a standing decision is challenged because sources have left it. The same
// decision is then no retry, and is stored on the condition that last is still the log index of the question's last one.
func (r Reader) HasLostSupport(s *assertion.Settlement) (lost bool, last uint64, err error) {
	a := Ask{Aliases: true, Terse: true}.About(s.Subject, s.Predicate)
	q, err := r.Input(a, lens.NeedsTally)
	if err != nil {
		return false, 0, err
	}
	lost = slices.ContainsFunc(q.Rulings(), func(ruling assertion.Ruling) bool {
		named := slices.Contains(s.Named(), assertion.DecidedValue{Value: ruling.Value, Denied: ruling.Denied})
		return named && (ruling.Weakened || ruling.Abandoned)
	})
	if lost {
		last, err = r.LastDecisionSeen(a, &q)
	}
	return lost, last, err
}
