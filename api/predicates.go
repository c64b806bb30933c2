package api

import (
	"net/http"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

func describeRoute() route {
	return accept(v1.MaxAssertBytes, describedPredicate, route{
		path: "/v1/predicates", access: auth.Admin,
		id: "describePredicate", tag: tagKnowledge, summary: "Describe a predicate",
		description: "How its values are read and compared: type, unit, one value or many, tolerance, whether evidence ages, and other names that ask for it. It changes no claim. With `removed` the description is taken back.",
		body:        entryBody("PredicateContent", `{"name": "nausea_rate", "description": "Share of patients who report nausea", "aliases": ["nausea incidence"], "type": "number", "unit": "%", "values": "one"}`),
		codes:       []string{assertion.CodePredicateInvalid, v1.CodeFormatTooLow},
	})
}

func describedPredicate(_ *call, body []byte) (assertion.Entry, error) {
	p, err := assertion.DecodePredicateJSON(body)
	if err != nil {
		return nil, err
	}
	if p.Unit != "" && !measure.KnowsUnit(p.Unit) {
		return nil, &assertion.Error{Code: assertion.CodePredicateInvalid, Field: "unit", Detail: "no unit that is known here",
			Fix: "use a UCUM code such as mg, %, h or mmol/L; currencies are none"}
	}
	return p, nil
}

func predicatesRoute() route {
	return read(parsePredicates, query.Reader.Predicates, route{
		path: "/v1/predicates", access: auth.Read, endpoint: "predicates",
		id: "predicates", tag: tagKnowledge, summary: "The predicates, and what the data say",
		description: "Each with its description, if it has one, and what its newest claims show: subjects, types of value, and spellings that do not fit the description.",
		params: append(listParams(),
			paramDoc{in: inQuery, name: "name", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists only this predicate, whether or not it is in use; `after` is then ignored."},
			paramDoc{in: inQuery, name: "after", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists those after this name: `next` of the page before."}),
		answers: []answerDoc{{http.StatusOK, "The predicates in the order of their names.", v1.MediaJSON, "PredicatesResponse"}},
	})
}

func parsePredicates(c *call) query.PredicatesRequest {
	return query.PredicatesRequest{Limit: c.query.limit(), After: c.query.Get("after"), Only: norm.NFC.String(c.query.Get("name"))}
}
