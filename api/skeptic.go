package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func skepticRoute() route {
	return read(parseSkeptic, query.Reader.Skeptic, route{
		path: "/v1/skeptic", access: auth.Read, scope: oneSubject, endpoint: "skeptic",
		id: "skeptic", tag: tagAnswers, summary: "How contested a question is",
		description: "Every value of the question with its share of the support, and how much they disagree: `conflict_score` is the entropy of the shares over ln(values), `disagreement` is 1 − the largest share.",
		params:      slices.Concat(questionParams(), filterParams(), askParams(), receiptParam(), pastParams(), listParams()),
		answers:     []answerDoc{{http.StatusOK, "The values by falling share.", v1.MediaJSON, "SkepticResponse"}},
	})
}

func parseSkeptic(c *call) query.SkepticRequest {
	return query.SkepticRequest{Limit: c.query.limit(), Ask: c.query.askForReceipt()}
}
