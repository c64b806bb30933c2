package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// LayeredResult is the answer of each source class on its own, and of the
// strongest for the whole.
type LayeredResult struct {
	// Tiers are those with claims, strongest first. A tier that denies all its values is left out.
	Tiers []TierResult
	// Winner is the value that wins the strongest tier with claims, with its
	// support over all tiers; nil without claims, or if every value is denied.
	Winner *Candidate
	// CrossTierConflict is the Shannon entropy of what the tiers' winners weigh,
	// over ln(distinct winners): each tier adds the weight of its class to the
	// value that wins it. 0 if all tiers agree, 0..1.
	CrossTierConflict float64
	Explanation       Explanation
	// Judgement is nil before RulesV3.
	Judgement *Judgement
}

// TierResult is the answer of one source class.
type TierResult struct {
	Class assertion.SourceClass
	// Winner is the value with the largest support in the tier, the tie rule
	// among equals. Share, Support, Voices and Newest are those within the tier.
	Winner Candidate
	// Conflict is the skeptic's view of the tier.
	Conflict Conflict
	Values   int
	Voices   uint64
}

// Layered resolves each source class on its own. It reads the tally only.
func Layered(in Input) LayeredResult {
	result, _ := layered{}.resolve(in)
	return result
}

// layered answers with the winner of the strongest tier that has claims. A
// value's score is its share within the strongest tier; its confidence is the
// winner's.
type layered struct{}

func (layered) Name() string { return "layered" }
func (layered) Rule() string {
	return "each source class answers for itself by largest support; the strongest class present answers for the whole"
}
func (layered) Needs() Needs { return NeedsTally }

func (l layered) Resolve(in Input) (*Resolution, error) {
	_, r := l.resolve(in)
	return r, nil
}

func (l layered) resolve(in Input) (LayeredResult, *Resolution) {
	in = in.adaptedTo(l)
	result, ranked := l.layers(in)
	r := resolve(l, in, ranked)
	if in.Version < RulesV3 {
		r.Explanation = result.Explanation
	}
	if r.supported() {
		r.setReason("%s", result.Explanation.Decision)
		r.Explanation.TieBreak, r.Confidence = result.Explanation.TieBreak, r.Winner.Score
		if in.Version < RulesV3 {
			r.Confidence = result.Tiers[0].Winner.Share
		}
	}
	result.Winner, result.Explanation, result.Judgement = r.Winner, r.Explanation, r.Judgement
	if w := r.Winner; in.Version >= RulesV4 && w != nil && !w.Holds && !in.Rules.IsUnknown(w.Object) {
		result.Winner = nil
	}
	return result, r
}

// layers returns the result, and the candidates of all tiers in the lens's
// order.
func (l layered) layers(in Input) (LayeredResult, []Candidate) {
	result := LayeredResult{Tiers: []TierResult{}}
	var strongest []Candidate
	for _, class := range assertion.SourceClasses() {
		ranked := in.ties.sortTies(bySupport(in.Tally.OfClass(class)), isTie)
		if len(ranked) == 0 {
			continue
		}
		if strongest == nil {
			strongest = ranked
		}
		winner := in.firstUndenied(ranked, class)
		if winner < 0 {
			continue
		}
		tier := TierResult{Class: class, Winner: ranked[winner], Conflict: in.conflict(ranked), Values: len(ranked)}
		for i := range ranked {
			tier.Voices += ranked[i].Voices
		}
		result.Tiers = append(result.Tiers, tier)
	}
	overall := l.overall(&in, strongest)
	in.markAnswers(overall)
	result.Explanation = explain(l, in, overall)
	if len(overall) > 0 {
		result.Winner = &overall[0]
		result.CrossTierConflict = crossTierConflict(result.Tiers)
		result.Explanation.TieBreak = in.ties.tieBreak(strongest)
		result.Explanation.Decision = fmt.Sprintf("%s is the strongest of %s with claims; %s has the largest support in it",
			strongest[0].Tiers[0].Class, plural(uint64(len(result.Tiers)), "tier"), quoted(result.Winner))
	}
	return result, overall
}

// firstUndenied finds the first value of a tier that the tier does not deny with more support, or returns -1.
func (in *Input) firstUndenied(ranked []Candidate, class assertion.SourceClass) int {
	if in.Version < RulesV4 || in.Denied == nil {
		return 0
	}
	denied := candidates(in.Denied.OfClass(class))
	indexes := positionsOf(denied)
	return slices.IndexFunc(ranked, func(c Candidate) bool {
		at, ok := indexes[c.Object]
		return !ok || compareSums(denied[at].Support, c.Support) <= 0
	})
}

// overall orders the values of all tiers: those of the strongest tier in its
// order, which the score carries, then the rest by support.
func (layered) overall(in *Input, strongest []Candidate) []Candidate {
	all := in.candidates()
	positions := make(map[assertion.ObjectValue]int, len(strongest))
	for i := range strongest {
		positions[strongest[i].Object] = i
	}
	ordered := make([]Candidate, len(strongest), len(all))
	var rest []Candidate
	for _, c := range all {
		if idx, ok := positions[c.Object]; ok {
			c.Score = strongest[idx].Share
			ordered[idx] = c
		} else {
			rest = append(rest, c)
		}
	}
	in.ties.rank(rest)
	return append(ordered, rest...)
}

func crossTierConflict(tiers []TierResult) float64 {
	var total float64
	positions := make(map[assertion.ObjectValue]int, len(tiers))
	var shares []float64 // by distinct winner, in the order of tiers: sums do not depend on map order
	for _, tier := range tiers {
		idx, ok := positions[tier.Winner.Object]
		if !ok {
			idx = len(shares)
			positions[tier.Winner.Object] = idx
			shares = append(shares, 0)
		}
		shares[idx] += tier.Class.Weight()
		total += tier.Class.Weight()
	}
	for i := range shares {
		shares[i] /= total
	}
	return assertion.ConflictScore(shares)
}
