package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

// Layered resolves a question for each source class on its own.
func (r Reader) Layered(a Ask) (*v1.LayeredResponse, error) {
	in, signed, err := r.inputAndReceipt(a, "layered")
	if err != nil {
		return nil, err
	}
	result := lens.Layered(in.Input)
	in.explain(a, &result.Explanation)
	found, err := r.Findings(a, &in)
	if err != nil {
		return nil, err
	}
	answer := fromLayered(in.Input, result)
	if answer.Winner != nil {
		answer.Winner.Findings = found.Of(answer.Winner.Object)
	}
	for i := range answer.Tiers {
		answer.Tiers[i].Winner.Findings = found.Of(answer.Tiers[i].Winner.Object)
	}
	if answer.Values == 0 {
		if answer.DidYouMean, err = r.Suggest(a); err != nil {
			return nil, err
		}
	}
	answer.Receipt = signed
	return &answer, r.annotate(a, &in, result.Judgement, &answer.Beside)
}

func fromLayered(in lens.Input, r lens.LayeredResult) v1.LayeredResponse {
	tiers := make([]v1.TierResult, len(r.Tiers))
	for i := range r.Tiers {
		t := &r.Tiers[i]
		tiers[i] = v1.TierResult{
			SourceClass: t.Class, Tier: t.Class.Tier(), Weight: t.Class.Weight(),
			Winner: v1.TierValue{Object: t.Winner.Object, Share: t.Winner.Share, Support: t.Winner.Support,
				Voices: t.Winner.Voices, Newest: t.Winner.Newest},
			ConflictScore: t.Conflict.Score, Values: t.Values, Voices: t.Voices,
		}
	}
	out := v1.LayeredResponse{
		Subject: in.Subject, Predicate: in.Predicate, CrossTierConflict: r.CrossTierConflict, Tiers: tiers,
		Values: r.Explanation.Values, Voices: r.Explanation.Voices, Index: in.Index,
		Explanation: fromExplanation(r.Explanation),
	}
	if r.Winner != nil {
		winner := fromCandidate(r.Winner)
		out.Winner = &winner
	}
	return out
}
