package match

import (
	"cmp"
	"math"
	"slices"
)

// This file estimates how likely two similar records are to be one thing. Take a pair with the similarity 0.8:
//
//  1. Its crowd is how similar each record is to the others in its partner's source, say 0.4. Half of that is
//     discounted, which gives the strength (0.8 - 0.2) / (1 - 0.2) = 0.75, or the level 75.
//  2. Two records of a source without duplicates are strangers, which are known to be different things. How often
//     they reach that level tells how many pairs of the two sources reach it by chance.
//  3. The pairs beyond that number, less a margin for the error of the counts, are taken to be right. A prior
//     belief, which depends only on the strength, is added with the weight of two pairs.
//
//	pairs near the level 75    expected by chance    chance of each
//	16                         1                     0.92
//	16                         12                    0.13
//	not counted                not known             0.93, the prior belief

const (
	// tie is the difference in strength within which nobody can tell which of two partners is the right one.
	tie = 0.01
	// loyalty is how much stronger another pair must be to part two records that were joined before.
	loyalty = 0.15
	// levels is the number of steps in which strengths are counted, and blur how many are taken together on each side.
	levels, blur = 100, 8
	// weakest is the strength below which a pair is not looked at.
	weakest = 0.15
	// crowdDiscount is the share of a pair's crowd that is taken off its similarity.
	crowdDiscount = 0.5
	// strangerRank says which nearest record of a source is taken for a stranger, if nearer ones may be duplicates.
	strangerRank = 3

	// Where there are too few pairs to count, a pair of the strength evenOdds is as likely right as wrong. That
	// belief counts as much as priorPairs pairs. Its odds grow by the factor e for each priorStep of strength.
	evenOdds, priorPairs, priorStep = 0.57, 2, 0.07
	// An excess of pairs over chance counts in full only once it reaches this share of those that chance explains.
	fullExcessShare = 0.6
	// emptyLevelWeight is added to the pairs of each level, so that levels without any have a mean too.
	emptyLevelWeight = 1e-6

	// usualMargin keeps the logarithm of a usual similarity away from minus infinity, and from 0.
	usualMargin = 0.01
	// The strengths of strangers are raised to a power, which grows with the style of their source by
	// stylePowerSlope, from 1 up to maxStylePower.
	stylePowerSlope, maxStylePower = 1.5, 2
)

// candidate is a pair of records that may be one thing.
type candidate struct {
	a, b       int32
	similarity float32
	// strength is the similarity, lowered if the records are much like others too.
	strength float32
	// bonus is the loyalty of a pair that was joined before. It is left out when pairs are counted.
	bonus  float32
	chance float32
	tied   bool
	// rival says that the pair lost a tie, so it is not counted.
	rival bool
}

func (c *candidate) rank() float32 { return c.strength + c.bonus }

func (c *candidate) level() int { return int(min(c.rank(), 1) * levels) }

// wereJoined says whether two records were in one group before.
func (m *matcher) wereJoined(a, b int32) bool {
	was := m.Records[m.records[a].at].Was
	return was != "" && was == m.Records[m.records[b].at].Was
}

// candidates returns the pairs that are not joined yet, the likeliest first.
func (m *matcher) candidates(g *groups) []candidate {
	between, usual := map[[2]int32][]candidate{}, m.usual()
	for i := range m.records {
		for _, n := range m.records[i].neighbours {
			a, b := int32(i), n.record
			if b < a && slices.ContainsFunc(m.records[b].neighbours, func(n neighbour) bool { return n.record == a }) {
				continue
			}
			if m.sourceOf[a] > m.sourceOf[b] {
				a, b = b, a
			}
			sources := [2]int32{m.sourceOf[a], m.sourceOf[b]}
			strangers := sources[0] == sources[1] && !m.sources[sources[0]].duplicates
			joined := g.root(a) == g.root(b)
			noLongerStrangers := strangers && joined
			cannotJoin := !strangers && !joined && !g.compatible(a, b)
			if noLongerStrangers || cannotJoin {
				continue
			}

			crowd := (m.crowd(a, b) + m.crowd(b, a)) / 2
			if m.sources[sources[0]].duplicates && m.sources[sources[1]].duplicates {
				crowd = min(crowd, usual[sources]) // it may consist of duplicates
			}

			discount := crowd * crowdDiscount
			if strength := (n.score - discount) / (1 - discount); strength > weakest {
				c := candidate{a: a, b: b, similarity: n.score, strength: strength}
				if m.wereJoined(a, b) {
					c.bonus = loyalty
				}
				between[sources] = append(between[sources], c)
			}
		}
	}
	for sources, pairs := range between {
		slices.SortFunc(pairs, byChance)
		between[sources] = m.pairUp(pairs)
	}
	var all []candidate
	for sources, pairs := range between {
		if sources[0] != sources[1] || m.sources[sources[0]].duplicates {
			chances := m.chances(between, usual, sources)
			for _, c := range pairs {
				c.chance = float32(chances[c.level()])
				all = append(all, c)
			}
		}
	}
	slices.SortFunc(all, byChance)
	return all
}

func byChance(x, y candidate) int {
	return cmp.Or(cmp.Compare(y.chance, x.chance), cmp.Compare(y.rank(), x.rank()), cmp.Compare(x.a, y.a), cmp.Compare(x.b, y.b))
}

// crowd is how similar a record is to the other records in its partner's source.
func (m *matcher) crowd(a, partner int32) float32 {
	scores := make([]float32, 0, kept)
	for _, n := range m.records[a].neighbours {
		if n.source == m.sourceOf[partner] && n.record != partner {
			scores = append(scores, n.score)
		}
	}
	scores = append(scores, 0, 0, 0)
	if m.sources[m.sourceOf[partner]].duplicates { // the nearest may be right too
		return scores[strangerRank-1]
	}
	return (scores[0] + scores[1]) / 2
}

// usual says how similar the records of one source are, on average, to their third nearest in another or in the same.
func (m *matcher) usual() map[[2]int32]float32 {
	usual := map[[2]int32]float32{}
	for _, r := range m.records {
		rank := 0
		for k, n := range r.neighbours {
			rank++
			if k > 0 && n.source != r.neighbours[k-1].source {
				rank = 1
			}
			if rank == strangerRank {
				usual[[2]int32{r.source, n.source}] += n.score / float32(m.sources[r.source].size)
			}
		}
	}
	return usual
}

// pairUp keeps the strongest pair of each record, unless the other source has duplicates. It also keeps the pairs that tie with it.
func (m *matcher) pairUp(pairs []candidate) []candidate {
	var chosen []candidate
	taken, contested := map[int32]int{}, map[int32]float32{}
	for _, c := range pairs {
		x, hasA := taken[c.a]
		y, hasB := taken[c.b]
		if hasA != hasB {
			winner := &chosen[max(x, y)]
			even := winner.rank()-c.rank() <= tie
			if even {
				contested[c.a], contested[c.b] = c.rank(), c.rank()
			}
			if m.fitsBoth(*winner, c) || even {
				winner.tied, c.tied, c.rival = true, true, true
				chosen = append(chosen, c)
			}
		}
		if hasA || hasB {
			continue
		}
		for _, p := range [][2]int32{{c.a, c.b}, {c.b, c.a}} {
			if !m.sources[m.sourceOf[p[1]]].duplicates {
				taken[p[0]] = len(chosen)
				c.tied = c.tied || contested[p[0]] > 0 && contested[p[0]]-c.rank() <= tie
			}
		}
		chosen = append(chosen, c)
	}
	return chosen
}

// fitsBoth says whether the record that two pairs share is too vague to choose between its partners, and the
// numbers do not choose either. The winner then only has the shorter name. It marks such a record as vague.
func (m *matcher) fitsBoth(winner, rival candidate) bool {
	if winner.a != rival.a {
		winner.a, winner.b, rival.b = winner.b, winner.a, rival.a
	}
	shared, first, second := &m.records[winner.a], &m.records[winner.b], &m.records[rival.b]
	isNewPair := winner.bonus == 0 && shared.source != first.source
	vaguerThanBoth := isNewPair && m.vaguer(shared, first) && m.vaguer(shared, second)
	fits := vaguerThanBoth && m.withNumbers(shared, first, 1)-m.withNumbers(shared, second, 1) <= tie
	shared.vague = shared.vague || fits
	return fits
}

func countByLevel(pairs []candidate, power float64) (counts [levels + 1]float64) {
	for _, c := range pairs {
		if !c.rival {
			counts[int(float32(math.Pow(float64(c.strength), power))*levels)]++
		}
	}
	return counts
}

// chances gives, for each level of strength, the probability that such a pair of two sources is one thing.
//
// Going down the levels, it counts how often strangers within a source pair up, as a share of the pairs that their free
// records could form. The same share of the free pairs between the sources is expected by chance. If most records have
// a partner, few are still free at the lower levels, so weak pairs are believed. If few have one, they are not.
func (m *matcher) chances(between map[[2]int32][]candidate, usual map[[2]int32]float32, sources [2]int32) []float64 {
	found := countByLevel(between[sources], 1)
	var expected, strangers, possible [levels + 1]float64
	calibrated := false
	for _, s := range sources {
		if !m.sources[s].duplicates {
			calibrated = true
			other := sources[0] + sources[1] - s
			power := stylePower(usual[[2]int32{other, s}], usual[[2]int32{s, s}])
			counts, free := countByLevel(between[[2]int32{s, s}], power), float64(m.sources[s].size)
			for level := levels; level >= 0; level-- {
				strangers[level], possible[level] = strangers[level]+counts[level], possible[level]+free*(free-1)/2
				free -= 2 * counts[level]
			}
		}
	}
	free := [2]float64{float64(m.sources[sources[0]].size), float64(m.sources[sources[1]].size)}
	for level := levels; level >= 0; level-- {
		expected[level] = strangers[level] / max(possible[level], 1) * free[0] * free[1]
		for side := range free {
			if !m.sources[sources[1-side]].duplicates {
				free[side] -= found[level]
			}
		}
	}
	chances, weights := make([]float64, levels+1), make([]float64, levels+1)
	for level := range chances {
		var seen, random float64
		for near := max(level-blur, 0); calibrated && near <= min(level+blur, levels); near++ {
			share := 1 - math.Abs(float64(near-level))/float64(blur+1)
			seen, random = seen+share*found[near], random+share*expected[near]
		}
		chances[level], weights[level] = chanceAt(level, seen, random), found[level]+emptyLevelWeight
	}
	return rising(chances, weights)
}

// stylePower is the power that lowers the strengths of a source's strangers. Its records share its style, which makes
// them more alike than strangers from two sources. across and within are the usual similarities of both kinds.
func stylePower(across, within float32) float64 {
	style := math.Log(float64(across)+usualMargin) / math.Log(min(1-usualMargin, float64(within)+usualMargin))
	return min(max(1, stylePowerSlope*style-(stylePowerSlope-1)), maxStylePower)
}

// chanceAt is the probability for a pair at a level, near which seen pairs were found and random were expected.
func chanceAt(level int, seen, random float64) float64 {
	prior := 1 / (1 + math.Exp((evenOdds-float64(level)/levels)/priorStep))

	const ownPair = 1 // which is no evidence for itself
	countingError := math.Sqrt(seen) / 2
	excess := seen - ownPair - random - countingError

	// A small excess over chance may be an error of these counts, even among many pairs.
	believed := max(0, min(excess, 2*excess-fullExcessShare*random))
	right := believed + priorPairs*prior
	return right / (right + random + priorPairs*(1-prior))
}

// rising replaces each run of values that falls by its weighted mean, so that a stronger pair is never less likely.
func rising(values, weights []float64) []float64 {
	for end := range values {
		sum, weight, start := values[end]*weights[end], weights[end], end
		for ; start > 0 && values[start-1] > sum/weight; start-- {
			sum, weight = sum+values[start-1]*weights[start-1], weight+weights[start-1]
		}
		for i := start; i <= end; i++ {
			values[i] = sum / weight
		}
	}
	return values
}
