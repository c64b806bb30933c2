package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// maxHashMatches bounds the hashes that are examined for one prefix, and
	// maxHashesListed those that a refusal names.
	maxHashMatches  = 64
	maxHashesListed = 5
)

// hashFinders look up the hashes of each kind by a prefix.
var hashFinders = map[v1.HashKind]func(View, assertion.HashPrefix, int) ([]assertion.Hash, error){
	v1.HashOfClaim:  View.ClaimHashes,
	v1.HashOfSource: View.SourceHashes,
	v1.HashOfEpoch:  View.EpochHashes,
	v1.HashOfAgent:  View.AgentHashes,
}

func hashRoute() route {
	return read(planHash, route{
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

func planHash(c *call) readPlan {
	kind := v1.HashOfClaim
	if c.query.Has("kind") {
		kind = v1.HashKind(c.query.Get("kind"))
	}
	if hashFinders[kind] == nil {
		c.query.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is no kind of hash", kind), "use claim, source, epoch or agent"))
	}
	short, err := c.shortHash("prefix", kind)
	c.query.refuse(err)
	return func(r reader) (any, error) {
		hash, err := c.expandHash(r.view, short)
		return v1.HashResponse{Hash: hash, Kind: kind, Index: r.index()}, err
	}
}

// shortHash is a path parameter that holds the first digits of a hash.
type shortHash struct {
	param  string
	kind   v1.HashKind
	prefix assertion.HashPrefix
}

func (c *call) shortHash(param string, kind v1.HashKind) (shortHash, error) {
	prefix, err := assertion.ParseHashPrefix(c.Param(param))
	return shortHash{param, kind, prefix}, assertion.InField(param, err)
}

// expandPath replaces a short hash in the path with the full one, so that handlers
// see only those.
func (s *Server) expandPath(c *call, p *paramDoc) error {
	if len(c.Param(p.name)) == 2*len(assertion.Hash{}) {
		return nil
	}
	short, err := c.shortHash(p.name, p.hashOf)
	demand := c.query.consistency()
	if err := cmp.Or(err, c.query.err); err != nil {
		return err
	}
	return s.viewing(c.bounded(), demand, func(v View) error {
		hash, err := c.expandHash(v, short)
		c.ParamValues()[slices.Index(c.ParamNames(), p.name)] = hash.String()
		return err
	})
}

// expandHash returns the only hash with a prefix among those that the request's key
// may see.
func (c *call) expandHash(v View, short shortHash) (none assertion.Hash, _ error) {
	matches, err := hashFinders[short.kind](v, short.prefix, maxHashMatches)
	if err != nil {
		return none, err
	}
	complete := len(matches) < maxHashMatches
	if scope := c.subjectScope(); scope != "" {
		if matches, err = hashesInScope(v, short.kind, matches, scope); err != nil {
			return none, err
		}
	}
	switch {
	case complete && len(matches) == 1:
		return matches[0], nil
	case complete && len(matches) == 0:
		return none, &fault.Error{Code: notFoundCode(short.kind), Field: short.param,
			Detail: fmt.Sprintf("no %s begins with %s", short.kind, c.Param(short.param)), Fix: "check the digits, or give all 64"}
	}
	detail := fmt.Sprintf("more than one %s begins with %s", short.kind, c.Param(short.param))
	if len(matches) > 0 {
		detail += ": " + strings.Trim(fmt.Sprint(matches[:min(len(matches), maxHashesListed)]), "[]")
	}
	return none, &fault.Error{Code: v1.CodeHashAmbiguous, Field: short.param, Detail: detail, Fix: "give more digits"}
}

// notFoundCode is the same for a short hash as for a full one.
func notFoundCode(kind v1.HashKind) string {
	if kind == v1.HashOfClaim {
		return v1.CodeAssertionNotFound
	}
	return v1.CodeNotFound
}

// hashesInScope keeps the hashes that occur in a claim whose subject begins with scope.
func hashesInScope(v View, kind v1.HashKind, hashes []assertion.Hash, scope string) (kept []assertion.Hash, _ error) {
	for _, h := range hashes {
		occurs, err := occursInScope(v, kind, h, scope)
		if err != nil {
			return nil, err
		}
		if occurs {
			kept = append(kept, h)
		}
	}
	return kept, nil
}

func occursInScope(v View, kind v1.HashKind, h assertion.Hash, scope string) (bool, error) {
	f := assertion.Filter{Subject: scope, SubjectPrefix: true,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true}
	switch kind {
	case v1.HashOfClaim:
		claim, err := v.Get(h)
		if errors.Is(err, cluster.ErrErased) {
			return false, nil
		}
		return err == nil && f.Match(claim), err
	case v1.HashOfSource:
		f.Source = &h
	case v1.HashOfEpoch:
		f.Epoch = &h
	case v1.HashOfAgent:
		f.Agent = (*assertion.AgentID)(&h)
	}
	claims, _, _, err := v.Claims(f, 1, v1.MaxScannedClaims)
	return len(claims) > 0, err
}
