package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func impactRoute() route {
	return read(parseImpact, query.Reader.Impact, route{
		path: "/v1/sources/:hash/impact", access: auth.Read, endpoint: "impact",
		id: "impact", tag: tagKnowledge, summary: "What rests on a source",
		description: "The claims on the source, what is derived from them, and which answers would be others without it.",
		params:      slices.Concat([]paramDoc{hashParamDoc(v1.HashOfSource), lensParamDoc()}, listParams()),
		answers:     []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ImpactResponse"}},
		codes:       []string{assertion.CodeHashInvalid, v1.CodeNotFound, v1.CodeUnknownLens},
	})
}

func parseImpact(c *call) query.ImpactRequest {
	return query.ImpactRequest{Source: c.hashInPath(), Limit: c.query.limit(), Lens: c.query.lens("consensus")}
}
