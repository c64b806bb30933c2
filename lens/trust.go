package lens

import (
	"math"

	"github.com/stemedb/stemedb/assertion"
)

// trust answers with the value whose voices bring the most trusted confidence.
// A value's score is the sum over its voices of stated confidence × trust in
// the agent on the predicate; its confidence is the winner's part of all
// scores.
type trust struct{}

func (trust) Name() string { return "trust" }

func (trust) Rule() string {
	return "the value with the largest sum of confidence × trust in the agent on the predicate wins; each voice counts once"
}

func (trust) Needs() Needs { return NeedsTally | NeedsClaims | NeedsTrust }

func (l trust) Resolve(in Input) (*Resolution, error) {
	in = in.adaptedTo(l)
	all := in.candidates()
	positions := positionsOf(all)
	var total float64
	for v := range in.voices() {
		idx, ok := positions[v.claim.Object]
		if !ok {
			continue
		}
		weight := v.claim.Confidence * in.Trust.Trust(v.agent, in.LearntAs(v.claim.Predicate)).Value
		all[idx].Score += weight
		total += weight
	}
	in.ties.rank(all)
	r := resolve(l, in, all)
	hash := in.Trust.Hash()
	r.Explanation.TrustHash = &hash
	if r.supported() {
		if total > 0 {
			r.Confidence = r.Winner.Score / total
		}
		r.setReason("%s has %.6g of %.6g of trusted confidence", quoted(r.Winner), r.Winner.Score, total)
	}
	return r, nil
}

// positionsOf finds candidates by their value.
func positionsOf(all []Candidate) map[assertion.ObjectValue]int {
	positions := make(map[assertion.ObjectValue]int, len(all))
	for i := range all {
		positions[all[i].Object] = i
	}
	return positions
}

// trustedAlike reports whether all voices have the same trust.
func (in *Input) trustedAlike() bool {
	least, most := math.Inf(1), math.Inf(-1)
	for v := range in.voices() {
		value := in.Trust.Trust(v.agent, in.LearntAs(v.claim.Predicate)).Value
		least, most = min(least, value), max(most, value)
	}
	return least >= most
}
