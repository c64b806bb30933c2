package truth

import (
	"cmp"
	"math"
	"slices"
)

// Measurements seldom agree to the last digit, so counting agreement says nothing about
// them. On such predicates an agent is rated by how far it lies from the others, and the
// answer is the weighted median.
const (
	medianName = "weighted_median"
	// minScatter is the share of voices that must be alone with their number, and
	// minMeasured the number of questions that it takes to tell.
	minScatter  = 0.7
	minMeasured = 10
	// minValues is the fewest values that have a middle.
	minValues = 3
	// maxDeviation caps one error, in typical deviations, so that a slipped decimal
	// point does not ruin a good agent.
	maxDeviation = 3
	medianRounds = 4
	// typicalPrecision is the rate of an agent that is off by the typical deviation.
	typicalPrecision = 0.5
)

// measured reports whether the values of a question, NaN where one is no number, have a median.
func measured(numbers []float64) bool {
	return len(numbers) >= minValues && !slices.ContainsFunc(numbers, math.IsNaN)
}

// scatter is, for each predicate of measurements, the share of its voices that state a number
// which no other voice on the question does. For other predicates it is 0.
func (p *problem) scatter() []float64 {
	counts := make([]struct{ alone, voices, questions float64 }, len(p.predicates))
	for i := range p.questions {
		q := &p.questions[i]
		if len(q.voices) < minValues {
			continue
		}
		count := &counts[q.predicate]
		count.voices += float64(len(q.voices))
		if !measured(q.numbers) {
			continue
		}
		count.questions++
		stating := make([]int, q.values)
		for _, v := range q.voices {
			stating[v.value]++
		}
		for _, n := range stating {
			if n == 1 {
				count.alone++
			}
		}
	}
	out := make([]float64, len(counts))
	for i, count := range counts {
		if count.questions >= minMeasured && count.alone >= minScatter*count.voices {
			out[i] = count.alone / count.voices
		}
	}
	return out
}

// learnPrecision replaces the rates on predicates of measurements by 1 / (1 + e), where e is
// the agent's mean distance from the weighted median, in typical deviations of each question.
func (r *rates) learnPrecision(p *problem, c *copying) {
	r.norm = p.scatter()
	if !slices.ContainsFunc(r.norm, func(scatter float64) bool { return scatter > 0 }) {
		return
	}
	rate := func(distances *earnings) {
		for k, name := range p.keys {
			if r.norm[name.predicate] > 0 {
				r.of[k] = min(1/(1+(distances.credit[k]+pseudo)/(distances.weight[k]+pseudo)), maxAccuracy)
			}
		}
	}
	rate(newEarned(p))
	weights := c.weights(p)
	for range medianRounds {
		distances := newEarned(p)
		for i := range p.questions {
			q := &p.questions[i]
			if r.norm[q.predicate] == 0 || !measured(q.numbers) {
				continue
			}
			middle := q.gold
			if middle < 0 {
				middle = best(medianBeliefs(q.numbers, r.weigh(q, weights[i])))
			}
			apart := deviations(q.numbers, q.numbers[middle])
			for _, v := range q.voices {
				distances.take(v, apart[v.value])
			}
		}
		rate(distances)
	}
}

// deviations are the distances of numbers from a middle, in units of their median.
func deviations(numbers []float64, middle float64) []float64 {
	out := make([]float64, len(numbers))
	for i, n := range numbers {
		out[i] = math.Abs(n/2 - middle/2) // halved, so that it cannot overflow
	}
	typical := max(slices.Sorted(slices.Values(out))[len(out)/2], math.SmallestNonzeroFloat64)
	for i := range out {
		out[i] = min(out[i]/typical, maxDeviation)
	}
	return out
}

// medianBeliefs believes a value as far as the weight on its lighter side, its own included:
// most the weighted median, least the extremes. A voice weighs the odds of its rate.
func medianBeliefs(numbers []float64, voices []weightedVoice) []float64 {
	weights, above := make([]float64, len(numbers)), 0.0
	for _, v := range voices {
		weight := v.weight * v.rate / (1 - min(v.rate, maxAccuracy))
		weights[v.value] += weight
		above += weight
	}
	ascending := make([]int, len(numbers))
	for i := range ascending {
		ascending[i] = i
	}
	slices.SortStableFunc(ascending, func(a, b int) int { return cmp.Compare(numbers[a], numbers[b]) })
	depths, below := make([]float64, len(numbers)), 0.0
	for _, value := range ascending {
		below += weights[value]
		depths[value] = max(0, min(below, above))
		above -= weights[value]
	}
	return shares(depths)
}
