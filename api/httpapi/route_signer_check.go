package httpapi

import (
	"cmp"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query/writecheck"
)

func checkSignerRoute() route {
	return readRoute(parseSignerCheck, writecheck.FindLostKey, route{
		method: http.MethodPost, path: "/v1/signers/check", access: auth.Read, writeOnly: ownSourcesByReader, scope: noSubject,
		weight: smallWeight, citesAll: always,
		id: "checkSigner", tag: tagClaims, summary: "Whether an agent's lost signing key is in the way",
		description: "A key replaces and retracts only its own claims. Before a memory stores facts, it asks here whether that would leave " +
			"a claim in place which the same agent has signed with another key. Changes nothing.",
		body: &bodyDoc{description: "The agent, and what it is about to do.", media: []string{v1.MediaJSON}, schemas: []string{"SignerCheckRequest"},
			example: `{"name":"planner","all":true,` + exampleAgent + `}`},
		answers: []answerDoc{{http.StatusOK, "The lost key, if there is one.", v1.MediaJSON, "SignerCheckResponse"}},
		codes:   slices.Concat(claimCodes(), bodyCodes()),
	})
}

func parseSignerCheck(c *call) writecheck.LostKeyRequest {
	var limits []listLimit
	for _, field := range []string{"claims", "updates", "replaces", "outdated", "others"} {
		limits = append(limits, listLimit{field, v1.MaxBatchClaims, assertion.CodeInvalidField})
	}

	var body struct { // package json would take a missing field of a claim for zero
		v1.SignerCheckRequest
		Claims  []json.RawMessage `json:"claims"`
		Updates []json.RawMessage `json:"updates"`
	}
	c.query.refuse(strictBodyWithin(c, v1.MaxBatchBytes, &body, limits...))

	req := body.SignerCheckRequest
	req.Claims, req.Updates = c.unsignedClaims(body.Claims), c.unsignedClaims(body.Updates)
	c.requireAgent(req.AgentID)
	return writecheck.LostKeyRequest{SignerCheckRequest: req, CannotStateName: auth.Scope(c.key) != ""}
}

// unsignedClaims reads claims on subjects in the scope, and drops their signatures.
func (c *call) unsignedClaims(texts []json.RawMessage) (claims []assertion.Assertion) {
	for _, text := range texts {
		claim, err := assertion.DecodeJSON(text)
		if err != nil {
			c.query.refuse(err)
			return nil
		}

		claim.Signatures = nil
		c.query.refuse(cmp.Or(claim.Validate(), c.checkInScope("subject", claim.Subject)))
		claims = append(claims, *claim)
	}
	return claims
}
