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
	var body struct { // with pointers, because null would be decoded as an empty name
		v1.SpellingsRequest
		Subjects   []*string `json:"subjects"`
		Predicates []*string `json:"predicates"`
		Sources    []*string `json:"sources"`
	}
	if err := strictBody(c, &body); err != nil {
		q.err = err
		return req
	}
	names := func(field string, given []*string) (out []string) {
		for _, name := range given {
			if name == nil {
				q.refuse(&fault.Error{Code: assertion.CodeInvalidField, Field: field, Detail: "contains null", Fix: "send only strings"})
				return nil
			}
			out = append(out, *name)
		}
		return out
	}
	req = body.SpellingsRequest
	req.Subjects, req.Predicates, req.Sources = names("subjects", body.Subjects), names("predicates", body.Predicates), names("sources", body.Sources)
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
