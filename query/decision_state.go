package query

import (
	"errors"
	"iter"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

// WithBasis returns a new decision as it is stored, with its basis. If it keeps the
// earlier decisions on other values, adds is true, and it is only right while last is the log index of
// the question's last decision.
func (r Reader) WithBasis(s assertion.Settlement) (_ *assertion.Settlement, adds bool, last uint64, err error) {
	s.Basis = nil
	if s.Value == nil {
		return &s, false, 0, nil
	}
	a := Ask{Aliases: true, Terse: true, EverySource: len(s.Evidence) > 0}.About(s.Subject, s.Predicate)
	q, err := r.Input(a, lens.NeedsTally)
	if err != nil {
		return nil, false, 0, err
	}
	names, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, false, 0, err
	}
	now, err := r.wholeQuestion(a, &q, names)
	if err != nil {
		return nil, false, 0, err
	}
	if s.Subject, err = r.rowKeyOr(s.Subject); err != nil {
		return nil, false, 0, err
	}
	s.Basis, err = r.basisIn(now, &s)
	if err != nil || !assertion.ManyValued(s.Predicate, q.Rules.Description) {
		return &s, false, 0, err
	}
	_, earlier, err := r.decision(a, names, q.Rules.Description)
	if err != nil {
		return nil, false, 0, err
	}
	for _, decided := range earlier {
		if decided.by.Entry.ValidUntil != 0 { // from before the predicate had many values; keeping it would make it last
			continue
		}
		v := decided.DecidedValue
		if !slices.ContainsFunc(s.Standing(), func(later assertion.DecidedValue) bool { return q.Overrules(later, v) }) {
			s.Basis.Kept = append(s.Basis.Kept, v)
		}
	}
	if last, err = r.LastDecisionSeen(a, &q); err != nil {
		return nil, false, 0, err
	}
	return &s, true, last, s.Validate()
}

// basisIn returns what a new decision keeps of the question.
func (r Reader) basisIn(now presentQuestion, s *assertion.Settlement) (basis *assertion.DecisionBasis, err error) {
	basis = &assertion.DecisionBasis{Team: r.Scope}
	for _, v := range s.Named() {
		basis.Sourced = append(basis.Sourced, now.Says(nil, v))
		if !now.Truncated {
			basis.Against = append(basis.Against, now.VoicesAgainst(v, s.Named()))
		}
	}
	switch {
	case now.hasEveryClaim():
		basis.State = stateIn(now.Input, s)
	case !now.Truncated:
		basis.State = stateInSums(now.Input, s)
	}
	basis.Lapsed, err = r.lapsedCitations(now.Input, now.names, s.Evidence)
	return basis, err
}

// stateIn returns the state of a new decision.
func stateIn(in *lens.Input, s *assertion.Settlement) *assertion.DecisionState {
	state := &assertion.DecisionState{At: in.At, Within: s.Subject, Listed: true}
	for _, c := range in.Stated {
		state.Within = commonPrefix(state.Within, c.Subject)
	}
	for _, v := range s.Named() {
		sides := in.Sides(v, s.Named())
		state.Stated, state.Known = sides.Stated, sides.Known
		state.Values = append(state.Values, assertion.ValueState{
			Support: roundedSupport(supportOf(sides.For)), For: strongestOfEachSource(sides.For), Against: newestOfEachRival(sides.Against),
		})
		if !state.Listed || state.Claims() > assertion.MaxStateClaims {
			state.Unlist()
		}
	}
	return state
}

// stateInSums returns the state of a new decision on a question that has too many claims to be read.
func stateInSums(in *lens.Input, s *assertion.Settlement) *assertion.DecisionState {
	state := &assertion.DecisionState{At: in.At, Within: commonPrefix(s.Subject, in.Tally.Subject), Stated: len(in.Tally.Values) > 0}
	former := in.Rules
	former.Version = lens.RulesV6 // as for lens.Sides
	state.Known = slices.ContainsFunc(in.Tally.Values, func(v assertion.ValueTally) bool { return !former.IsUnknown(v.Object) })
	for _, v := range s.Named() {
		var one assertion.ValueState
		if !v.Denied { // a question with denials has no sums
			one.Support = roundedSupport(in.StatedSupport(v.Value))
		}
		state.Values = append(state.Values, one)
	}
	return state
}

func roundedSupport(support float64) float64 { return math.Round(support*1e12) / 1e12 }

// commonPrefix returns the characters that two names begin with.
func commonPrefix(a, b string) string {
	for !strings.HasPrefix(b, a) {
		_, size := utf8.DecodeLastRuneInString(a)
		a = a[:len(a)-size]
	}
	return a
}

func strongestOfEachSource(testimonies iter.Seq[lens.Testimony]) []assertion.Hash {
	source := func(s lens.Testimony) assertion.Hash { return s.Claim.NamedSource() }
	return bestOfEach(testimonies, source, func(a, b lens.Testimony) bool { return weightOf(a.Claim) > weightOf(b.Claim) })
}

func newestOfEachRival(testimonies iter.Seq[lens.Testimony]) []assertion.Hash {
	type saying struct {
		source assertion.Hash
		value  assertion.ObjectValue
		denies bool
	}
	sayingOf := func(s lens.Testimony) saying {
		return saying{s.Claim.NamedSource(), s.Claim.Object, s.Claim.Qualifiers().Denies}
	}
	return bestOfEach(testimonies, sayingOf, func(a, b lens.Testimony) bool { return a.Date > b.Date })
}

// bestOfEach returns the hash of one claim for each key.
func bestOfEach[K comparable](testimonies iter.Seq[lens.Testimony], keyOf func(lens.Testimony) K, better func(a, b lens.Testimony) bool) (hashes []assertion.Hash) {
	var best []lens.Testimony
	positions := map[K]int{}
	for s := range testimonies {
		key := keyOf(s)
		at, known := positions[key]
		if !known {
			positions[key] = len(best)
			best = append(best, s)
		} else if better(s, best[at]) {
			best[at] = s
		}
	}
	for _, s := range best {
		hashes = append(hashes, s.Claim.Hash)
	}
	return hashes
}

// seesState reports whether a state is about nothing but claims in the reader's scope.
func (r Reader) seesState(s *assertion.DecisionState) bool {
	return strings.HasPrefix(s.Within, r.Scope)
}

// listedState reads the claims that a state lists. It leaves out those that are erased, or missing from a copy.
func (r Reader) listedState(now *lens.Input, listed assertion.ValueState) (*earlierState, error) {
	pro, err := r.listedTestimonies(now, listed.For)
	if err != nil {
		return nil, err
	}
	against, err := r.listedTestimonies(now, listed.Against)
	if err != nil {
		return nil, err
	}
	return newEarlierState(lens.Sides{For: slices.Values(pro), Against: slices.Values(against)}), nil
}

func (r Reader) listedTestimonies(now *lens.Input, hashes []assertion.Hash) (testimonies []lens.Testimony, _ error) {
	atHand := now.Stated[:min(len(now.Stated), SampledForSources)]
	for _, h := range hashes {
		if i := slices.IndexFunc(atHand, func(c *assertion.Claim) bool { return c.Hash == h }); i >= 0 {
			testimonies = append(testimonies, lens.Testimony{Claim: atHand[i]})
			continue
		}
		switch c, err := r.View.Get(h); {
		case errors.Is(err, cluster.ErrNotFound):
		case err != nil:
			return nil, err
		case r.Sees(c.Subject):
			testimonies = append(testimonies, lens.Testimony{Claim: c})
		}
	}
	return testimonies, nil
}
