package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func traceRoute() route {
	return read(parseTrace, query.Reader.Trace, route{
		path: "/v1/trace/:hash", access: auth.Read, scope: byHash, endpoint: "trace",
		id: "trace", tag: tagHistory, summary: "Where a claim comes from",
		description: "The chain of parents, derivations and supersessions, with votes, stages and sources.",
		params: slices.Concat([]paramDoc{hashParamDoc(v1.HashOfClaim),
			{in: inQuery, name: "depth", schema: `{"type":"integer","minimum":0,"maximum":64,"default":8}`, example: "8", description: "How far to follow the chain."}},
			pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "TraceResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased},
	})
}

func parseTrace(c *call) query.TraceRequest {
	hash, depth := c.hashInPath(), c.query.number("depth", defaultTraceDepth, 0, maxTraceDepth)
	return query.TraceRequest{ClaimRequest: query.ClaimRequest{Hash: hash, AsOf: c.query.instant("as_of")}, Depth: depth}
}

// The bounds of a trace.
const (
	defaultTraceDepth = 8
	maxTraceDepth     = 64
)
