package match

import (
	"cmp"
	"fmt"
	"slices"
)

const (
	// A person is asked about a pair from the chance doubtful on. The others are hopeless.
	doubtful = 0.2
	// A job of up to smallJob records has too few pairs to tell that nearlyEqual records are alike by chance.
	smallJob, nearlyEqual = 200, 0.9
	// The queue has a place for every recordsPerDoubt records, and at least leastDoubts places.
	recordsPerDoubt, leastDoubts = 10, 3
)

// A pair keeps these shares of its chance if something speaks against it.
const (
	contradicted = 0.25
	unusual      = 0.5 // its texts differ as those of few sure pairs do
	unconfirmed  = 0.6 // it is weak, and lacks a value that could bear it out
	onlyPieces   = 0.5 // it has only pieces of words in common, as Bamberg and Hamburg do
)

// doubt is a candidate that was not joined.
type doubt struct {
	candidate
	hesitation
}

// ties has the tied doubts of each record, by their positions in the list of all doubts.
type ties map[int32][]int

// queue chooses the doubts that a person is asked about, and puts the likeliest first.
func (g *groups) queue(doubts []doubt) Result {
	tied := ties{}
	for i, d := range doubts {
		if d.isTie {
			tied[d.a], tied[d.b] = append(tied[d.a], i), append(tied[d.b], i)
		}
	}
	chances, open, ambiguous := make([]float64, len(doubts)), []int{}, map[int32]bool{}
	choices := g.countChoices(doubts)
	for i, d := range doubts {
		if !g.compatible(d.a, d.b) {
			continue
		}
		chances[i] = g.estimate(d)
		if d.isTie {
			chances[i] /= float64(max(choices[g.choice(d.a, d.b)], choices[g.choice(d.b, d.a)], 1))
		}
		switch {
		case chances[i] >= doubtful || d.isContradiction:
			open = append(open, i)
		case d.isTie && d.similarity >= nearlyEqual:
			ambiguous[d.a], ambiguous[d.b] = true, true
		}
	}
	slices.SortStableFunc(open, func(i, j int) int { return cmp.Compare(chances[j], chances[i]) })
	for _, i := range open {
		delete(ambiguous, doubts[i].a)
		delete(ambiguous, doubts[i].b)
	}
	open = g.oneForAnyTwoGroups(doubts, open)
	waiting := open[:min(len(open), max(len(g.records)/recordsPerDoubt, leastDoubts))]
	result := Result{MoreDoubts: len(open) - len(waiting), Ambiguous: len(ambiguous)}
	for _, i := range waiting {
		result.Doubts = append(result.Doubts, g.explain(doubts[i], chances[i]))
	}
	for _, i := range tied.rivals(doubts, waiting) {
		result.Rivals = append(result.Rivals, g.explain(doubts[i], chances[i]))
	}
	return result
}

// choice is a record that has to choose among the records of a source.
type choice struct{ record, source int32 }

func (m *matcher) choice(record, partner int32) choice { return choice{record, m.sourceOf[partner]} }

// countChoices counts the tied partners that are still free. They share one chance, since only one can be right.
func (g *groups) countChoices(doubts []doubt) map[choice]int {
	counts := map[choice]int{}
	for _, d := range doubts {
		if d.isTie && g.compatible(d.a, d.b) {
			for _, c := range []choice{g.choice(d.a, d.b), g.choice(d.b, d.a)} {
				if !g.sources[c.source].duplicates {
					counts[c]++
				}
			}
		}
	}
	return counts
}

// estimate is the chance of a doubt, apart from its rivals. The chance of its candidate is that of all pairs of
// the same strength, so it is lowered by what speaks against this one.
func (g *groups) estimate(d doubt) float64 {
	chance := float64(d.chance)
	if len(g.records) <= smallJob && d.similarity >= nearlyEqual {
		chance = max(chance, float64(d.similarity))
	}
	switch {
	case d.isContradiction:
		chance *= contradicted
	case g.differsUnusually(d.candidate):
		chance *= unusual
	}
	if d.strength < evenOdds && lacksValue(&g.records[d.a], &g.records[d.b]) {
		chance *= unconfirmed
	}
	if !g.shareSomething(&g.records[d.a], &g.records[d.b]) {
		chance *= onlyPieces
	}
	return chance
}

// shareSomething says whether two records have a whole word in common, or places or numbers that fit.
func (m *matcher) shareSomething(a, b *record) bool {
	for i, c := range m.columns {
		if c.kind > date && has(a.cells[i]) && has(b.cells[i]) {
			if agreement, _ := m.agreement(a, b, i); agreement > 0 {
				return true
			}
		}
	}
	return slices.ContainsFunc(a.words, func(t term) bool { return b.hasWord(t.id) })
}

// lacksValue says whether only one of two records has a value in some column.
func lacksValue(a, b *record) bool {
	return !slices.EqualFunc(a.cells, b.cells, func(x, y float32) bool { return has(x) == has(y) })
}

// oneForAnyTwoGroups keeps the first of the chosen doubts that would join the same groups.
func (g *groups) oneForAnyTwoGroups(doubts []doubt, chosen []int) (kept []int) {
	asked := map[[2]int32]bool{}
	for _, i := range chosen {
		a, b := g.root(doubts[i].a), g.root(doubts[i].b)
		if roots := [2]int32{min(a, b), max(a, b)}; !asked[roots] {
			asked[roots], kept = true, append(kept, i)
		}
	}
	return kept
}

// rivals returns a few tied doubts for each record of the waiting ones that are tied, unless they wait too.
func (t ties) rivals(doubts []doubt, waiting []int) (rivals []int) {
	listed := map[int]bool{}
	for _, i := range waiting {
		listed[i] = true
	}
	for _, i := range waiting {
		if !doubts[i].isTie {
			continue
		}
		for _, others := range [][]int{t[doubts[i].a], t[doubts[i].b]} {
			for _, other := range others[:min(len(others), kept)] {
				if !listed[other] {
					listed[other], rivals = true, append(rivals, other)
				}
			}
		}
	}
	return rivals
}

func (g *groups) explain(d doubt, chance float64) Doubt {
	a, b := &g.records[d.a], &g.records[d.b]
	if g.sources[a.source].name > g.sources[b.source].name {
		a, b = b, a
	}
	return Doubt{Pair: Pair{int(a.at), int(b.at)}, Similarity: float64(d.similarity), Chance: chance, Tied: d.isTie,
		Reason: fmt.Sprintf("The records are %.0f %% alike: %s. %s", 100*d.similarity, g.describe(a, b), d.why)}
}
