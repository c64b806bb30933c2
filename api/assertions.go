package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func claimRoute() route {
	return read(parseClaim, query.Reader.Claim, route{
		path: "/v1/assertions/:hash", access: auth.Read, scope: byHash, endpoint: "assertions",
		id: "assertion", tag: tagAnswers, summary: "One claim by its hash",
		description: "With signatures, votes, lifecycle, supersessions, source and place in the log, whatever its stage.",
		params:      slices.Concat([]paramDoc{hashParamDoc(v1.HashOfClaim)}, pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The claim.", v1.MediaJSON, "AssertionDetail"}},
		codes:       []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased},
	})
}

func parseClaim(c *call) query.ClaimRequest {
	return query.ClaimRequest{Hash: c.hashInPath(), AsOf: c.query.instant("as_of")}
}
