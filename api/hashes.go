package api

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func hashRoute() route {
	return read(parseHash, query.Reader.ExpandHash, route{
		path: "/v1/hashes/:prefix", access: auth.Read, scope: byHash,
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

func parseHash(c *call) query.HashRequest {
	kind := v1.HashOfClaim
	if c.query.Has("kind") {
		kind = v1.HashKind(c.query.Get("kind"))
	}
	if !query.Expands(kind) {
		c.query.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is no kind of hash", kind), "use claim, source, epoch or agent"))
	}
	return c.shortHash("prefix", kind)
}

// shortHash reads a path parameter that holds the first digits of a hash.
func (c *call) shortHash(param string, kind v1.HashKind) query.HashRequest {
	prefix, err := assertion.ParseHashPrefix(c.Param(param))
	c.query.refuse(assertion.InField(param, err))
	return query.HashRequest{Kind: kind, Prefix: prefix, Field: param, Digits: c.Param(param)}
}

// expandPath replaces a short hash in the path with the full one, so that handlers
// see only those.
func (s *Server) expandPath(c *call, p *paramDoc) error {
	if len(c.Param(p.name)) == 2*len(assertion.Hash{}) {
		return nil
	}
	short, options := c.shortHash(p.name, p.hashOf), query.Options{Consistency: c.query.consistency(), Scope: auth.Scope(c.key)}
	if c.query.err != nil {
		return c.query.err
	}
	return s.engine.With(c.bounded(), options, func(r query.Reader) error {
		full, err := r.ExpandHash(short)
		if err == nil {
			c.ParamValues()[slices.Index(c.ParamNames(), p.name)] = full.Hash.String()
		}
		return err
	})
}
