package httpapi

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query/find"
)

func spellingsRoute() route {
	return readRoute(parseSpellings, find.Spellings, route{
		method: http.MethodPost, path: "/v1/spellings", access: auth.Read, writeOnly: ownSourcesByReader, scope: optionalPrefix, endpoint: "spellings",
		weight: smallWeight, citesAll: ifChecked,
		id: "spellings", tag: tagKnowledge, summary: "The spellings of names that are in use",
		description: "Says under which spelling to write or read subjects, predicates and sources. All other routes take names exactly " +
			"as they are given. With `labels`, it also finds rows of matched records by their labels. " +
			"With `exact` and the `labels` for a read, the ids of other imported rows get their labels too. Stores nothing.",
		body: &bodyDoc{description: "The names.", media: []string{v1.MediaJSON}, schemas: []string{"SpellingsRequest"},
			example: `{"subjects":["semaglutide"],"predicates":["Nausea rate"]}`},
		answers: []answerDoc{{http.StatusOK, "The names to use.", v1.MediaJSON, "SpellingsResponse"}},
		codes:   append(bodyCodes(), assertion.CodeInvalidJSON),
	})
}

func parseSpellings(c *call) (req v1.SpellingsRequest) {
	q := &c.query
	if err := strictBody(c, &req); err != nil {
		q.err = err
		return req
	}
	if max(len(req.Subjects), len(req.Predicates), len(req.Sources)) > v1.MaxSpellings {
		q.refuse(&fault.Error{Code: assertion.CodeInvalidField, Detail: fmt.Sprintf("more than %d subjects, predicates or sources", v1.MaxSpellings),
			Fix: "send them in several requests"})
	}
	if req.Labels != "" && req.Labels != v1.LabelsForRead && req.Labels != v1.LabelsForWrite {
		q.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: "labels", Detail: "neither read nor write", Fix: "use read or write, or leave it out"})
	}
	if req.Scope == "" { // the reader has the key's prefix, and would take a scope here for a memory's
		return req
	}
	req.Scope = unicode15.NFC(req.Scope)
	if strings.HasPrefix(c.scope, req.Scope) { // the call sees only a part of it
		req.Scope = c.scope
	} else if err := c.checkInScope("scope", req.Scope); err != nil {
		q.refuse(err)
	}
	return req
}
