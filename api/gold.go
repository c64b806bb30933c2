package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func labelRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeLabelJSON), route{
		path: "/v1/admin/gold", access: auth.Admin,
		id: "gold", tag: tagTrust, summary: "State the right answer to a question",
		description: "A gold label moves the trust in the agents that had claimed something on the question before. With `removed` it is taken back.",
		body:        entryBody("LabelContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "object": {"type": "Number", "value": 44.2}}`),
		codes:       []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite},
	})
}

func goldRoute() route {
	return read(noParameters, query.Reader.Gold, route{
		path: "/v1/admin/gold", access: auth.Admin, endpoint: "gold",
		id: "goldLabels", tag: tagTrust, summary: "The gold labels and seeds",
		params:  pastParams()[1:],
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "GoldResponse"}},
	})
}
