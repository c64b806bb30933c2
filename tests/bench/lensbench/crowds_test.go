package lensbench

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// crowd describes generated sources that choose among a few labels. Source 0 is the one that stands out, if any does.
type crowd struct {
	name string
	// Each question is answered by voices of the sources, and has so many possible values.
	sources, voices, values int
	// accuracy is how often a source is right. part is the question's place among the subjects, from 0 to 1.
	accuracy func(source int, part float64) float64
	// copiers is how many sources after source 1 repeat its answer.
	copiers int
	// rightInCloseCalls makes source 0 right wherever the right value does not lead by two votes without it.
	rightInCloseCalls bool
	// flawless says that source 0 is always right, so that it should be offered.
	flawless bool
}

// evenly spreads the accuracies of some sources from the best, which is source 0, to the worst.
func evenly(sources int, best, worst float64) func(int, float64) float64 {
	return func(source int, _ float64) float64 { return best - (best-worst)*float64(source)/float64(sources-1) }
}

// oneAmong gives source 0 one accuracy on the first half of the subjects and one on the second, and all others a third.
func oneAmong(firstHalf, secondHalf, others float64) func(int, float64) float64 {
	return func(source int, part float64) float64 {
		switch {
		case source > 0:
			return others
		case part < 0.5:
			return firstHalf
		}
		return secondHalf
	}
}

var crowds = []crowd{
	{name: "weak", sources: 7, voices: 7, values: 4, accuracy: evenly(7, 0.65, 0.35)},
	{name: "strong", sources: 5, voices: 5, values: 2, accuracy: evenly(5, 0.95, 0.7)},
	{name: "uneven", sources: 8, voices: 6, values: 4, accuracy: evenly(8, 0.9, 0.3)},
	{name: "one good source", sources: 6, voices: 6, values: 2, accuracy: oneAmong(0.93, 0.93, 0.68)},
	{name: "copying", sources: 7, voices: 7, values: 4, accuracy: evenly(7, 0.85, 0.6), copiers: 2},
	{name: "sparse", sources: 16, voices: 4, values: 4, accuracy: evenly(16, 0.95, 0.35)},
	{name: "right only in close calls", sources: 6, voices: 6, values: 3, accuracy: oneAmong(0.3, 0.3, 0.7), rightInCloseCalls: true},
	{name: "good for half of the subjects", sources: 3, voices: 3, values: 4, accuracy: oneAmong(1, 0.3, 0.6)},
	{name: "flawless among weak", sources: 6, voices: 6, values: 4, accuracy: oneAmong(1, 1, 0.45), flawless: true},
	{name: "flawless among copying", sources: 7, voices: 7, values: 4, accuracy: oneAmong(1, 1, 0.6), copiers: 2, flawless: true},
}

// generate returns the same claims for the same seed.
func (c crowd) generate(seed uint64, questions int) *Dataset {
	d, random := newDataset(c.name), rand.New(rand.NewPCG(seed, 0))
	for i := range questions {
		q, first := assertion.Question{Subject: fmt.Sprintf("item %05d", i), Predicate: "label"}, random.IntN(c.values)
		label := func(n int) assertion.ObjectValue {
			return assertion.Text(fmt.Sprintf("label %c", 'a'+(first+n)%c.values))
		}
		d.Gold[q] = label(0)
		said := c.answers(random, float64(i)/float64(questions))
		for _, source := range random.Perm(c.sources)[:c.voices] {
			d.add(q, fmt.Sprint(source), label(said[source]))
		}
	}
	return d
}

// answers returns what each source would say on one question. The right value is 0.
func (c crowd) answers(random *rand.Rand, part float64) []int {
	said, votes := make([]int, c.sources), make([]int, c.values)
	for source := range said {
		switch {
		case source > 1 && source <= 1+c.copiers:
			said[source] = said[1]
		case random.Float64() >= c.accuracy(source, part):
			said[source] = 1 + random.IntN(c.values-1)
		}
		if source > 0 {
			votes[said[source]]++
		}
	}
	if c.rightInCloseCalls && votes[0] < slices.Max(votes[1:])+2 {
		said[0] = 0
	}
	return said
}
