package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

func claimRoute() route {
	return readRoute(parseClaim, records.Claim, route{
		path: "/v1/assertions/:hash", access: auth.Read, writeOnly: ownSourcesByReader, scope: byHash, endpoint: "assertions",
		weight: smallWeight, citesAll: always,
		id: "assertion", tag: tagAnswers, summary: "One claim by its hash",
		description: "With signatures, votes, lifecycle, supersessions, source and position in the log, whatever its stage.",
		params:      slices.Concat([]paramDoc{hashParamDoc(v1.HashOfClaim)}, pastParams()),
		answers:     []answerDoc{{http.StatusOK, "The claim.", v1.MediaJSON, "AssertionDetail"}},
		codes:       []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased},
	})
}

func parseClaim(c *call) records.ClaimRequest {
	return records.ClaimRequest{Hash: c.hashInPath(), AsOf: c.query.asOf()}
}

func traceRoute() route {
	return readRoute(parseTrace, records.Trace, route{
		path: "/v1/trace/:hash", access: auth.Read, scope: byHash, endpoint: "trace",
		weight: smallWeight, citesAll: always,
		id: "trace", tag: tagHistory, summary: "Where a claim comes from",
		description: "The chain of parents, derivations and supersessions, with votes, stages and sources.",
		params: slices.Concat([]paramDoc{hashParamDoc(v1.HashOfClaim),
			{in: inQuery, name: "depth", schema: `{"type":"integer","minimum":0,"maximum":64,"default":8}`, example: "8", description: "How far to follow the chain."}},
			pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "TraceResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased},
	})
}

func parseTrace(c *call) records.TraceRequest {
	hash, depth := c.hashInPath(), c.query.number("depth", defaultTraceDepth, 0, maxTraceDepth)
	return records.TraceRequest{ClaimRequest: records.ClaimRequest{Hash: hash, AsOf: c.query.asOf()}, Depth: depth}
}

// The bounds of a trace.
const (
	defaultTraceDepth = 8
	maxTraceDepth     = 64
)

func hashRoute() route {
	return readRoute(parseHash, records.ExpandHash, route{
		path: "/v1/hashes/:prefix", access: auth.Read, writeOnly: ownSourcesByReader, scope: byHash,
		weight: smallWeight, citesAll: always,
		id: "expandHash", tag: tagAnswers, summary: "The full hash for a short one",
		description: "What is signed names full hashes. A key that is restricted to some subjects finds only the hashes in claims on them.",
		params: []paramDoc{
			{in: inPath, name: "prefix", schema: shortHashSchema, required: true, example: exampleHash(v1.HashOfClaim).Short(),
				description: "The first 6 or more digits."},
			{in: inQuery, name: "kind", schema: `{"type":"string","enum":["claim","source","epoch","agent"],"default":"claim"}`, example: "claim",
				description: "What the hash identifies."},
		},
		answers: []answerDoc{{http.StatusOK, "The only hash that begins with the digits.", v1.MediaJSON, "HashResponse"}},
		codes:   []string{v1.CodeNotFound, v1.CodeAssertionNotFound, v1.CodeHashAmbiguous},
	})
}

func parseHash(c *call) records.HashRequest {
	kind := v1.HashOfClaim
	if c.query.Has("kind") {
		kind = v1.HashKind(c.query.Get("kind"))
	}
	if !records.Expands(kind) {
		c.query.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is no kind of hash", kind), "use claim, source, epoch or agent"))
	}
	return c.shortHash("prefix", kind)
}

// shortHash reads a path parameter that holds the first digits of a hash.
func (c *call) shortHash(param string, kind v1.HashKind) records.HashRequest {
	prefix, err := assertion.ParseHashPrefix(c.Param(param))
	c.query.refuse(assertion.InField(param, err))
	return records.HashRequest{Kind: kind, Prefix: prefix, Field: param, Digits: c.Param(param)}
}

// prefixInPath reads a path parameter that ends in *.
func (c *call) prefixInPath(param string) (prefix string, isPrefix bool) {
	return strings.CutSuffix(unicode15.NFC(c.Param(param)), "*")
}

// expandPath replaces a short hash in the path with the full one, so that handlers
// see only those.
func (s *Server) expandPath(c *call, p *paramDoc) error {
	if _, isPrefix := c.prefixInPath(p.name); p.orPrefix && isPrefix || len(c.Param(p.name)) == 2*len(assertion.Hash{}) {
		return nil
	}
	short, options := c.shortHash(p.name, p.hashOf), query.Options{Consistency: c.query.consistency(), Scope: c.scope, Own: c.ownSources(), Turn: c}
	if c.query.err != nil {
		return c.query.err
	}
	return s.engine.With(c.waitContext(), options, func(r query.Reader) error {
		full, err := records.ExpandHash(r, short)
		if err == nil {
			c.ParamValues()[slices.Index(c.ParamNames(), p.name)] = full.Hash.String()
		}
		return err
	})
}
