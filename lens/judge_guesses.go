package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Ageing never lets a guess win against a claim that is more than twice as sure. A value is put behind a
// rival if it fares better against that rival than it would without ageing, and also better than it would
// without those of its voices that are guesses beside the rival's surest claim. No weight changes, so the
// dissent still shows how recent the guess is.

// maxAgedRivals bounds the values that have aged, strongest first without ageing, that others are compared with.
const maxAgedRivals = 100

// guessCheck finds the values of a ranking that owe their place to guesses and to ageing.
type guessCheck struct {
	in   Input
	lens Lens
	// unaged is the lens's ranking without ageing.
	unaged    []Candidate
	positions map[assertion.ObjectValue]int
	// byValue has the statements that give a value, and surest the highest confidence among them.
	byValue map[assertion.ObjectValue][]statement
	surest  map[assertion.ObjectValue]float64
	// contested counts the statements that were weighed again. From maxContested on, the lens's order stands.
	contested int
}

// holdBackGuesses moves the values that only guesses and ageing have put ahead to the end of a ranking,
// and notes them in in.guesses. An input from sums has none, since AdaptTo reads the claims if it may.
func (in *Input) holdBackGuesses(l Lens, ranked []Candidate, contradict func(a, b assertion.ObjectValue) bool) {
	in.guesses = nil
	if in.Version < RulesV5 || len(ranked) < 2 || !in.hasAged() || !in.hasGuesses() || in.leadsAnyway(l, ranked) || in.leadsWithoutGuesses(l, ranked) {
		return
	}
	g := newGuessCheck(*in, l)
	in.guesses = g.find(ranked, contradict, g.needsGuesses)
	last := map[bool]int{false: 0, true: 1}
	slices.SortStableFunc(ranked, func(a, b Candidate) int { return last[in.guesses[a.Object]] - last[in.guesses[b.Object]] })
}

// leadsByGuesses is holdBackGuesses for two sides that are compared by their support alone. It reports whether
// the side that is ahead is held back. The statements age by the rules of the input, even if they are from another.
func (in Input) leadsByGuesses(ahead, behind []statement) bool {
	if in.Version < RulesV5 || len(ahead) == 0 || len(behind) == 0 {
		return false
	}
	var both []statement
	for i, statements := range [][]statement{ahead, behind} {
		for s := range singleStatements(statements) {
			s.value, s.denies = assertion.Boolean(i == 0), false
			both = append(both, s)
		}
	}
	slices.SortStableFunc(both, newestStatementFirst)
	in.prepared, in.rankOnly = nil, true
	in.count(both)
	in.counted = in.Claims
	in.holdBackGuesses(skeptic{}, in.ranking(skeptic{}), func(_, _ assertion.ObjectValue) bool { return true })
	return in.guesses[assertion.Boolean(true)]
}

// mayRestOnGuesses reports whether the claims behind some sums may have a value for holdBackGuesses.
func (in *Input) mayRestOnGuesses(l Lens) bool {
	mayHaveGuesses := func(v assertion.ValueTally) bool {
		return slices.ContainsFunc(v.Tiers[:], func(tier assertion.TierTally) bool { return mostFromGuesses(tier) > 0 })
	}
	if in.Version < RulesV5 || len(in.Tally.Values) < 2 || !in.hasAged() || !slices.ContainsFunc(in.Tally.Values, mayHaveGuesses) {
		return false
	}
	ranked := slices.DeleteFunc(in.ranking(l), func(c Candidate) bool { return in.Rules.IsUnknown(c.Object) })
	if len(ranked) < 2 || in.leadsAnyway(l, ranked) {
		return false
	}
	g, values := newGuessCheck(*in, l), in.relations()
	return len(g.find(ranked, values.exclude, g.mayNeedGuesses)) > 0
}

// mostFromGuesses bounds the confidence of the guesses in a tier. Each has less than a half, and so lacks more than it has.
func mostFromGuesses(tier assertion.TierTally) float64 {
	if lacking := float64(tier.Voices) - tier.Stated; lacking >= 0.5 {
		return lacking
	}
	return 0
}

func (in *Input) hasAged() bool {
	return slices.ContainsFunc(in.Tally.Values, func(v assertion.ValueTally) bool { return compareSums(v.Support(), v.Stated()) < 0 })
}

// hasGuesses reports whether any statement is a guess beside another.
func (in *Input) hasGuesses() bool {
	least, most := 1.0, 0.0
	for i := range in.statements {
		low, high := in.statements[i].confidences()
		least, most = min(least, low), max(most, high)
	}
	return isGuess(least, most)
}

// leadsAnyway reports whether it is plain that ageing has not chosen the answer. That saves ranking twice.
func (in *Input) leadsAnyway(l Lens, ranked []Candidate) bool {
	_, byTime := l.(recency)
	_, bySupport := l.(skeptic)
	switch {
	case byTime:
		return true
	case in.Rules.many(in.Predicate) && !in.rankOnly: // only "none" contradicts a value
		return !slices.ContainsFunc(ranked, func(c Candidate) bool { return isNone(c.Object) })
	}
	first := &ranked[0]
	return bySupport && !tied(l, first, &ranked[1]) &&
		!slices.ContainsFunc(ranked[1:], func(c Candidate) bool { return c.Stated >= first.Stated*(1-2*tiedWithin) })
}

// leadsWithoutGuesses reports whether the answer is one value, and none of its statements can be a guess.
func (in *Input) leadsWithoutGuesses(l Lens, ranked []Candidate) bool {
	if in.Rules.many(in.Predicate) || tied(l, &ranked[0], &ranked[1]) {
		return false
	}
	return !slices.ContainsFunc(in.statements, func(s statement) bool {
		least, _ := s.confidences()
		return s.value == ranked[0].Object && isGuess(least, 1)
	})
}

// ranking returns the values in the order of a lens.
func (in Input) ranking(l Lens) []Candidate {
	in.rankOnly = true
	r := in.asCounted(l)
	if r == nil || r.Winner == nil {
		return nil
	}
	return append([]Candidate{*r.Winner}, r.RunnersUp...)
}

func newGuessCheck(in Input, l Lens) *guessCheck {
	g := &guessCheck{in: in, lens: l}
	tally := *in.Tally
	tally.Values = slices.Clone(tally.Values)
	for i := range tally.Values {
		for class, tier := range tally.Values[i].Tiers {
			tally.Values[i].Tiers[class].Confidence = tier.Stated
		}
	}
	in.Tally, in.Rules.Decay, in.Claims = &tally, new(assertion.NoDecay()), slices.Clip(in.Claims)
	for _, s := range in.statements {
		if s.bundle != nil && !s.denies { // its strongest claim need not be the surest
			s.claim = s.bundle.mostConfident.claim
			in.Claims = append(in.Claims, s.counted())
		}
	}
	g.unaged = in.ranking(l)
	g.positions = positionsOf(g.unaged)
	return g
}

// fares is how the value at one position of a ranking fares against that at another.
func fares(l Lens, ranked []Candidate, own, rival int) contestResult {
	switch {
	case tied(l, &ranked[own], &ranked[rival]):
		return drawn
	case own < rival:
		return won
	}
	return lost
}

// find returns the values that would be shown because of ageing, if needsGuesses says that they also need their guesses.
func (g *guessCheck) find(ranked []Candidate, contradict func(a, b assertion.ObjectValue) bool,
	needsGuesses func(own, rival assertion.ObjectValue, result contestResult) bool) map[assertion.ObjectValue]bool {
	var rivals []int
	positions := positionsOf(ranked)
	for _, c := range g.unaged {
		at, open := positions[c.Object]
		if open && compareSums(ranked[at].Support, ranked[at].Stated) < 0 && (len(rivals) < maxAgedRivals || isNone(c.Object)) {
			rivals = append(rivals, at)
		}
	}
	found, first, many := map[assertion.ObjectValue]bool{}, -1, g.in.Rules.many(g.in.Predicate)
	for i := 0; i < len(ranked) && (first < 0 || many || tied(g.lens, &ranked[first], &ranked[i])); i++ {
		own := ranked[i].Object
		undeserved := slices.ContainsFunc(rivals, func(at int) bool {
			rival, result := ranked[at].Object, fares(g.lens, ranked, i, at)
			return result < fares(g.lens, g.unaged, g.positions[own], g.positions[rival]) && contradict(own, rival) && needsGuesses(own, rival, result)
		})
		if undeserved {
			found[own] = true
		} else if first < 0 {
			first = i
		}
	}
	return found
}

// faresWorse reports whether a value has a worse result against the only other value of an input.
func (g *guessCheck) faresWorse(pair Input, own assertion.ObjectValue, result contestResult) bool {
	ranked := pair.ranking(g.lens)
	at := slices.IndexFunc(ranked, func(c Candidate) bool { return c.Object == own })
	return len(ranked) == 2 && fares(g.lens, ranked, at, 1-at) > result
}

// mayNeedGuesses is needsGuesses as far as the tally can tell. It assumes as many guesses as that allows.
func (g *guessCheck) mayNeedGuesses(own, rival assertion.ObjectValue, result contestResult) bool {
	if g.lens.Needs()&NeedsClaims != 0 {
		return true
	}
	pair, tally := g.in, assertion.Tally{}
	for _, value := range []assertion.ObjectValue{own, rival} {
		at, _ := slices.BinarySearchFunc(pair.Tally.Values, value, func(v assertion.ValueTally, value assertion.ObjectValue) int { return v.Object.Compare(value) })
		tally.Values = append(tally.Values, pair.Tally.Values[at])
	}
	for class, tier := range tally.Values[0].Tiers {
		tally.Values[0].Tiers[class].Confidence = max(tier.Confidence-mostFromGuesses(tier), 0)
	}
	pair.Tally, pair.Denied = &tally, nil
	return g.faresWorse(pair, own, result)
}

// needsGuesses reports whether a value has a worse result against a rival if its guesses weigh nothing.
func (g *guessCheck) needsGuesses(own, rival assertion.ObjectValue, result contestResult) bool {
	if !g.mayNeedGuesses(own, rival, result) {
		return false
	}
	g.sortStatements()
	if isGuess(g.surest[own], g.surest[rival]) {
		return true
	}
	if g.contested > maxContested {
		return false
	}
	statements := slices.Collect(singleStatements(slices.Concat(g.byValue[own], g.byValue[rival])))
	g.contested += len(statements)
	voices := map[voiceID]strength{}
	for i := range statements {
		if s := &statements[i]; s.value == own {
			voice, heard := voices[g.in.voiceOf(s)]
			if !heard {
				voice = g.in.strengthOf(s)
			}
			voice.raise(g.in.strengthOf(s))
			voices[g.in.voiceOf(s)] = voice
		}
	}
	for i := range statements {
		if s := &statements[i]; s.value == own && isGuess(voices[g.in.voiceOf(s)].stated, g.surest[rival]) {
			weightless := *s.claim
			weightless.Confidence = 0
			s.claim = &weightless
		}
	}
	slices.SortStableFunc(statements, newestStatementFirst)
	pair := g.in
	pair.prepared = nil
	pair.count(statements)
	return g.faresWorse(pair, own, result)
}

// sortStatements fills in byValue and surest, unless it has done so before.
func (g *guessCheck) sortStatements() {
	if g.byValue != nil {
		return
	}
	g.byValue, g.surest = map[assertion.ObjectValue][]statement{}, map[assertion.ObjectValue]float64{}
	for _, s := range g.in.statements {
		if !s.denies {
			_, most := s.confidences()
			g.byValue[s.value], g.surest[s.value] = append(g.byValue[s.value], s), max(g.surest[s.value], most)
		}
	}
}
