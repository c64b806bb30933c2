package httpapi

import (
	"net/http"
	"regexp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query/texts"
)

func prepareForgetRoute() route {
	return readRoute(parseForget, texts.PrepareForget, route{
		method: http.MethodPost, path: "/v1/forget/prepare", access: auth.Read, writeOnly: ownSourcesByReader, scope: noSubject,
		weight: smallWeight,
		id:     "prepareForget", tag: tagClaims, summary: "The claims to retract or erase in order to forget something",
		description: "Selects a value, a question, a text or one of its passages with the claims extracted from it, or the whole scope of the request. " +
			"With `records`, the question of a passage selects its whole message, and erasing a fact also takes its messages. " +
			"Returns the agent's claims, and what others still state. With `records`, it also returns the unsigned records in their order. " +
			"Read all pages first, then use `/v1/supersede`, `/v1/assert` or `/v1/erasures`. Changes nothing.",
		body: &bodyDoc{description: "What to forget.", media: []string{v1.MediaJSON}, schemas: []string{"ForgetRequest"},
			example: `{"subject":"pantry","predicate":"stocks","value":{"type":"Text","value":"rice"},` + exampleAgent + `}`},
		answers: []answerDoc{{http.StatusOK, "A page of the claims.", v1.MediaJSON, "ForgetResponse"}},
		codes: append(bodyCodes(), assertion.CodeMissingField, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite,
			assertion.CodeSubjectInvalid, assertion.CodeInvalidField, v1.CodeBadCursor, v1.CodeAssertionNotFound, v1.CodeErased, v1.CodeBacksOtherFacts),
	})
}

var textID = regexp.MustCompile(`^[0-9a-f]{16}$`)

func parseForget(c *call) (req v1.ForgetRequest) {
	q := &c.query
	q.refuse(strictBody(c, &req))
	c.requireAgent(req.AgentID)
	req.Subject, req.Predicate = unicode15.NFC(req.Subject), unicode15.NFC(req.Predicate)
	refuse := func(field, detail, fix string) {
		q.refuse(&fault.Error{Code: assertion.CodeSubjectInvalid, Field: field, Detail: detail, Fix: fix})
	}
	if req.OtherFacts && !req.Erase {
		q.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "other_facts", Detail: "only an erasure takes other facts", Fix: "leave it out, or add erase"})
	}

	const choose = "give either subject and predicate, or text, or passage, or all"
	switch question := req.Subject != "" || req.Predicate != "" || req.Value != nil; {
	case question && (req.Text != "" || req.All), req.Text != "" && req.All, req.Passage != nil && (question || req.Text != "" || req.All):
		refuse("subject", "more than one thing to forget is named", choose)
	case req.All && c.scope == "":
		refuse("all", "the request has no scope", "name a scope; nothing forgets everything at once")
	case req.Text != "" && !textID.MatchString(req.Text):
		refuse("text", "not the id of a text", "give the 16 digits that storing the text returned")
	case req.All, req.Text != "", req.Passage != nil:
	case req.Subject == "" || req.Predicate == "":
		refuse("subject", "the subject or the predicate is missing", choose)
	default:
		if err := c.checkInScope("subject", req.Subject); err != nil {
			q.refuse(err)
		}
	}
	return req
}
