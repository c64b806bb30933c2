package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/corrections"
)

func prepareCorrectionRoute() route {
	return readRoute(parseCorrection, corrections.Prepare, route{
		method: http.MethodPost, path: "/v1/correct/prepare", access: auth.Read, writeOnly: ownSourcesByReader, scope: noSubject,
		weight: smallWeight, citesAll: always,
		id: "prepareCorrection", tag: tagClaims, summary: "What to sign in order to correct claims",
		description: "Returns the claims that a correction withdraws, and the date, period and marks with which the new ones take their place. " +
			"Check the plan, sign it, and send it to `/v1/assert`. Changes nothing.",
		body: &bodyDoc{description: "The right value or list, and what it corrects.", media: []string{v1.MediaJSON}, schemas: []string{"CorrectRequest"},
			example: `{"claims":[{"subject":"pantry","predicate":"stocks","object":{"type":"Text","value":"rice"},"confidence":1,"source_class":"Anecdotal",` +
				`"source_hash":"` + assertion.SourceNamed("inventory").String() + `","lifecycle":"Proposed","timestamp":1700000000,"signatures":[]}],` + exampleAgent + `}`},
		answers: []answerDoc{{http.StatusOK, "The plan.", v1.MediaJSON, "CorrectResponse"}},
		codes:   slices.Concat(claimCodes(), bodyCodes()),
	})
}

func parseCorrection(c *call) (req v1.CorrectRequest) {
	q := &c.query
	inheritable := []string{v1.InheritClass, v1.InheritConfidence, v1.InheritDenial}
	limits := []listLimit{{"inherit", len(inheritable), assertion.CodeInvalidField}}
	for _, field := range []string{"claims", "corrects", "replaces"} {
		limits = append(limits, listLimit{field, v1.MaxBatchClaims, assertion.CodeInvalidField})
	}

	var body struct { // package json would take a missing field of a claim for zero, which as a class is Regulatory
		v1.CorrectRequest
		Claims []json.RawMessage `json:"claims"`
	}
	q.refuse(strictBodyWithin(c, v1.MaxAssertBytes, &body, limits...))

	req = body.CorrectRequest
	for _, text := range body.Claims {
		claim, err := assertion.DecodeJSON(text)
		if err != nil {
			q.refuse(err)
			return req
		}
		req.Claims = append(req.Claims, *claim)
	}

	c.requireAgent(req.AgentID)
	c.refuseEmpty("claims", len(req.Claims), v1.MaxBatchClaims)

	refuse := func(field, detail, fix string) {
		q.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: detail, Fix: fix})
	}
	for i := range req.Claims {
		claim, first := &req.Claims[i], &req.Claims[0]
		claim.Signatures = nil
		q.refuse(cmp.Or(claim.Validate(), c.checkInScope("subject", claim.Subject)))
		if claim.Subject != first.Subject || claim.Predicate != first.Predicate || claim.SourceHash != first.SourceHash {
			refuse(fmt.Sprintf("claims[%d]", i), "it has another subject, predicate or source than the first", "plan one correction for each")
		}
	}
	for _, name := range req.Inherit {
		if !slices.Contains(inheritable, name) {
			refuse("inherit", fmt.Sprintf("%q cannot be inherited", fault.Excerpt(name)), "name source_class, confidence or denies")
		}
	}

	switch {
	case len(req.Corrects) > 0 && len(req.Replaces) > 0:
		refuse("replaces", "the wrong claims are named twice", "give either corrects or replaces")
	case req.Update && len(req.Corrects) == 0:
		refuse("update", "no claim is named", "give the outdated claims in corrects")
	case req.Overrule && (len(req.Corrects) != 1 || len(req.Claims) != 1 || req.Update):
		refuse("overrule", "it puts one claim in the place of one other", "give one claim, one hash in corrects, and no update")
	}
	return req
}
