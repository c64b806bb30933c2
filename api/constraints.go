package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func constraintsRoute() route {
	return read(parseConstraints, query.Reader.Constraints, route{
		path: "/v1/constraints", access: auth.Read, scope: oneSubject, endpoint: "constraints",
		id: "constraints", tag: tagAnswers, summary: "What a subject must use, must not use and requires",
		description: "Resolves the predicates `must_use`, `forbidden` and `requires` together: every thing they name with a verdict, reasons, and the conflict between them.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "subject", schema: nameSchema, required: true, example: "checkout-service", description: "Exact."}},
			filterParams(), askParams()[:1], pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConstraintsResponse"}},
	})
}

func parseConstraints(c *call) query.Ask { return c.query.askOf(c.query.subjectOnly()) }
