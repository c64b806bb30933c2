package review

import (
	"math"
	"slices"
)

// A source earns its wins at the head of the queue, on close calls, but a rule that prefers it also
// overturns clear answers. The decisions are therefore no fair sample of what the rule would do. This file
// corrects for that, on one assumption: the clearer an answer is, the less likely a source is to be right
// against it. A decision then speaks for the answers that are no clearer than its own, and for no others.

const (
	// sameMargin is how far two margins may be apart and still count as equally clear.
	sameMargin = 10
	// farMargin is how much clearer than a source's clearest win an answer must be to be out of its
	// reach, whatever the source gains elsewhere. It is the step from a tie to three sources against one.
	farMargin = 50
	// enoughDecisions is how many decisions it takes to give up on a source.
	enoughDecisions = 5
	// oneInTwenty is the number of standard deviations that a normal variable falls short by once in twenty times.
	oneInTwenty = 1.645
)

// contest describes an answer that a source contradicts.
type contest struct {
	// margin is the answer's share of the weight minus that of the source's value, in percentage points.
	margin int
	// preferred names the source that a standing rule has taken the answer from. It is empty for a vote.
	// To beat one preferred source says nothing about another, or about a vote.
	preferred string
}

// speaksFor reports whether a decision on one contest is evidence on another, which may be clearer by some points.
func (c contest) speaksFor(other contest, points int) bool {
	return c.preferred == other.preferred && other.margin <= c.margin+points
}

// outcomes counts decisions. In a draw, the source does no better and no worse than the answer.
type outcomes struct{ wins, losses, draws int }

func (o outcomes) total() int { return o.wins + o.losses + o.draws }

// gain returns the mean and the variance of what one more contest adds to the right answers, which is 1, 0
// or -1. As in Laplace's rule of succession, one win and one loss are added to those that were seen.
func (o outcomes) gain() (mean, variance float64) {
	n := float64(o.total() + 2)
	mean = float64(o.wins-o.losses) / n
	return mean, float64(o.wins+o.losses+2)/n - mean*mean
}

// trackRecord has the decided contests of one source on one predicate.
type trackRecord map[contest]outcomes

// on adds up the decisions that speak for a contest.
func (t trackRecord) on(c contest) (sum outcomes) {
	for decided, o := range t {
		if decided.speaksFor(c, sameMargin) {
			sum = outcomes{sum.wins + o.wins, sum.losses + o.losses, sum.draws + o.draws}
		}
	}
	return sum
}

// reaches reports whether the source has won a contest that is not far less clear than another.
func (t trackRecord) reaches(c contest) bool {
	for decided, o := range t {
		if o.wins > 0 && decided.speaksFor(c, farMargin-1) {
			return true
		}
	}
	return false
}

// standing is what the decisions say about preferring a source.
type standing int

const (
	untested standing = iota // more decisions are needed
	proven
	refuted
)

// vet judges a source by its track record, given the open contests that preferring it would overturn.
func (t trackRecord) vet(open []contest) standing {
	evidence := map[contest]outcomes{}
	for _, c := range open {
		if _, known := evidence[c]; known {
			continue
		}
		o := t.on(c)
		if o.total() >= enoughDecisions && o.wins <= o.losses {
			return refuted
		}
		evidence[c] = o
	}
	outOfReach := slices.ContainsFunc(open, func(c contest) bool { return !t.reaches(c) })
	if outOfReach || leastGain(open, evidence) < 0 {
		return untested
	}
	return proven
}

// leastGain is the number of right answers that overturning some contests gains in 19 cases out of 20, by a
// normal approximation. A contest for which no decision speaks counts as lost.
func leastGain(open []contest, evidence map[contest]outcomes) int {
	// The estimates rest on the same decisions, so their errors add up in full. The luck of each
	// contest is its own, so there the variances add up.
	var expected, estimateError, luck float64
	for _, c := range open {
		o := evidence[c]
		if o.total() == 0 {
			expected--
			continue
		}
		mean, variance := o.gain()
		ofEstimate := variance / float64(o.total()+3) // the variance of the mean of a Dirichlet distribution
		expected += mean
		estimateError += math.Sqrt(ofEstimate)
		luck += variance - ofEstimate
	}
	return int(math.Round(expected - oneInTwenty*math.Sqrt(estimateError*estimateError+luck)))
}

// likelyToGain is the test for a lens, which needs no margins. Unlike a preferred source, a lens weighs all the
// sources, so it overturns an answer only where it finds the evidence for that weak.
func likelyToGain(record outcomes, overturned int) bool {
	return leastGain(make([]contest, overturned), map[contest]outcomes{{}: record}) >= 0
}
