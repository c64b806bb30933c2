package lensbench

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
)

// Generated returns seeded claim sets of the kinds on which learning reliability can
// do worse than a vote, each with the given number of questions.
func Generated(seed uint64, questions int) []*Dataset {
	g := generator{rand.New(rand.NewPCG(seed, 0)), questions}
	return []*Dataset{
		g.labels("two-valued labels", 2, 5, 0.45, 0.8),
		g.labels("four-valued labels", 4, 7, 0.25, 0.7),
		g.labels("mostly wrong agents", 6, 20, 0.15, 0.45),
		g.decimals("unique decimals", 0),
		g.decimals("decimals, a fifth of them exact", 0.2),
	}
}

// crowdSize is the number of agents in a generated set.
const crowdSize = 40

type generator struct {
	*rand.Rand
	questions int
}

// labels has some agents of the crowd label each question. Their accuracies are spread
// evenly from worst to best, and a wrong label is any of the others.
func (g generator) labels(name string, values, voices int, worst, best float64) *Dataset {
	d := newDataset(name)
	label := func(n int) assertion.ObjectValue { return assertion.Text(fmt.Sprintf("label %c", 'a'+n%values)) }
	for i := range g.questions {
		q, right := assertion.Question{Subject: strconv.Itoa(i), Predicate: "label"}, g.IntN(values)
		d.Gold[q] = label(right)
		for _, agent := range g.Perm(crowdSize)[:voices] {
			said := right
			if g.Float64() >= worst+(best-worst)*float64(agent)/(crowdSize-1) {
				said += 1 + g.IntN(values-1)
			}
			d.add(q, strconv.Itoa(agent), label(said))
		}
	}
	return d
}

// decimals has seven agents measure each question, with normal errors of 0.5 to 10 % by
// agent. A share of the readings is exact, and one in fifty slips a decimal place. An
// answer within 1 % is right.
func (g generator) decimals(name string, exact float64) *Dataset {
	d := newDataset(name)
	d.tolerance = 0.01
	for i := range g.questions {
		q, right := assertion.Question{Subject: strconv.Itoa(i), Predicate: "reading"}, math.Pow(10, 3*g.Float64())
		d.Gold[q] = assertion.Number(right)
		for _, agent := range g.Perm(crowdSize)[:7] {
			deviation := 0.005 * math.Pow(20, float64(agent)/(crowdSize-1))
			said := right * (1 + deviation*g.NormFloat64())
			switch chance := g.Float64(); {
			case chance < exact:
				said = right
			case chance > 0.98:
				said *= 10
			}
			d.add(q, strconv.Itoa(agent), assertion.Number(said))
		}
	}
	return d
}
