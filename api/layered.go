package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens"
)

func layeredRoute() route {
	return read(planLayered, route{
		path: "/v1/layered", access: auth.Read, scope: oneSubject, endpoint: "layered",
		id: "layered", tag: tagAnswers, summary: "The answer of each source class",
		description: "Each source class resolved on its own, strongest first; the winner of the strongest class with claims is that of the whole.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The classes with claims.", v1.MediaJSON, "LayeredResponse"}},
	})
}

func planLayered(c *call) readPlan {
	a := c.query.askForReceipt()
	return func(r reader) (any, error) {
		in, signed, err := r.whole(a, "layered")
		if err != nil {
			return nil, err
		}
		result := lens.Layered(in)
		if a.explain {
			lens.Explain(in, &result.Explanation)
		}
		found, err := r.findings(a, in)
		if err != nil {
			return nil, err
		}
		answer := fromLayered(in, result)
		if answer.Winner != nil {
			answer.Winner.Findings = found.of(answer.Winner.Object)
		}
		for i := range answer.Tiers {
			answer.Tiers[i].Winner.Findings = found.of(answer.Tiers[i].Winner.Object)
		}
		if answer.Values == 0 {
			if answer.DidYouMean, err = r.suggest(a); err != nil {
				return nil, err
			}
		}
		answer.Receipt = signed
		return answer, r.beside(a, in, &answer.Beside)
	}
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
