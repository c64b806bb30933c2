package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/lens"
)

// SkepticRequest asks how contested a question is.
type SkepticRequest struct {
	Ask
	// Limit bounds the values that are listed.
	Limit int
}

// Skeptic returns every value of a question with its share of the support.
func (r Reader) Skeptic(req SkepticRequest) (*v1.SkepticResponse, error) {
	a := req.Ask
	in, signed, err := r.inputAndReceipt(a, "skeptic")
	if err != nil {
		return nil, err
	}
	result := lens.Skeptic(in.Input)
	in.explain(a, &result.Explanation)
	found, err := r.Findings(a, &in)
	if err != nil {
		return nil, err
	}
	answer := fromSkeptic(in.Input, result, req.Limit)
	for i := range answer.Claims {
		answer.Claims[i].Findings = found.Of(answer.Claims[i].Object)
	}
	if answer.Values == 0 {
		if answer.DidYouMean, err = r.Suggest(a); err != nil {
			return nil, err
		}
	}
	answer.Receipt = signed
	return &answer, r.annotate(a, &in, result.Judgement, &answer.Beside)
}

func fromSkeptic(in lens.Input, r lens.SkepticResult, limit int) v1.SkepticResponse {
	listed := r.Values[:min(len(r.Values), limit)]
	claims := make([]v1.SkepticClaim, len(listed))
	for i := range listed {
		c := &listed[i]
		claims[i] = v1.SkepticClaim{Object: c.Object, Share: c.Share, Support: c.Support, Voices: c.Voices,
			Newest: c.Newest, Tiers: fromTiers(c.Tiers), Backing: backingOf(c)}
	}
	return v1.SkepticResponse{
		Subject: in.Subject, Predicate: in.Predicate, Status: string(r.Conflict.Status),
		ConflictScore: r.Conflict.Score, Disagreement: r.Conflict.Disagreement, Claims: claims,
		Values: r.Explanation.Values, Voices: r.Explanation.Voices, Index: in.Index,
		Explanation: fromExplanation(r.Explanation), Beside: v1.Beside{Aged: r.Conflict.Aged},
	}
}
