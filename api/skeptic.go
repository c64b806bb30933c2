package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens"
)

func skepticRoute() route {
	return read(planSkeptic, route{
		path: "/v1/skeptic", access: auth.Read, scope: oneSubject, endpoint: "skeptic",
		id: "skeptic", tag: tagAnswers, summary: "How contested a question is",
		description: "Every value of the question with its share of the support, and how much they disagree: `conflict_score` is the entropy of the shares over ln(values), `disagreement` is 1 − the largest share.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams(), listParams()),
		answers:     []answerDoc{{http.StatusOK, "The values by falling share.", v1.MediaJSON, "SkepticResponse"}},
	})
}

func planSkeptic(c *call) readPlan {
	limit := c.query.limit()
	a := c.query.askForReceipt()
	return func(r reader) (any, error) {
		in, signed, err := r.whole(a, "skeptic")
		if err != nil {
			return nil, err
		}
		result := lens.Skeptic(in)
		if a.explain {
			lens.Explain(in, &result.Explanation)
		}
		found, err := r.findings(a, in)
		if err != nil {
			return nil, err
		}
		answer := fromSkeptic(in, result, limit)
		for i := range answer.Claims {
			answer.Claims[i].Findings = found.of(answer.Claims[i].Object)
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
