package api

import (
	"net/http"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/lens/measure"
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
	return read(planPredicates, route{
		path: "/v1/predicates", access: auth.Read, endpoint: "predicates",
		id: "predicates", tag: tagKnowledge, summary: "The predicates, and what the data say",
		description: "Each with its description, if it has one, and what its newest claims show: subjects, types of value, and spellings that do not fit the description.",
		params: append(listParams(),
			paramDoc{in: inQuery, name: "name", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists only this predicate, whether or not it is in use; `after` is then ignored."},
			paramDoc{in: inQuery, name: "after", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists those after this name: `next` of the page before."}),
		answers: []answerDoc{{http.StatusOK, "The predicates in the order of their names.", v1.MediaJSON, "PredicatesResponse"}},
	})
}

// What a list of predicates looks at and shows of each.
const (
	sampledClaims = 200
	shownMisfits  = 5
)

func planPredicates(c *call) readPlan {
	limit, after := c.query.limit(), c.query.Get("after")
	only := norm.NFC.String(c.query.Get("name"))
	return func(r reader) (any, error) {
		names, err := r.view.PredicateNames(after, limit+1)
		if err != nil {
			return nil, err
		}
		if only != "" {
			names = []string{only}
		}
		predicates, err := fillPage(names, limit, r.predicate)
		if err != nil {
			return nil, err
		}
		out := v1.PredicatesResponse{Predicates: dereferenced(predicates), Index: r.index()}
		if len(predicates) < len(names) {
			out.Next = names[len(predicates)-1]
		}
		return out, nil
	}
}

// predicate is what is known of a predicate.
func (r reader) predicate(name string) (*v1.Predicate, error) {
	out := &v1.Predicate{Name: name, Types: map[string]int{}}
	described, err := r.view.Predicate(name)
	if err != nil {
		return nil, err
	}
	var description *assertion.Predicate
	if described != nil {
		description, out.Description, out.Authority = described.Entry, described.Entry, described.Authority
	}
	claims, _, more, err := r.view.Claims(assertion.Filter{Predicate: name}, sampledClaims, sampledClaims)
	if err != nil {
		return nil, err
	}
	out.Claims, out.More = len(claims), more
	values, subjects, seen := measure.NewReader(description), map[string]bool{}, map[assertion.ObjectValue]bool{}
	for _, claim := range claims {
		subjects[claim.Subject] = true
		out.Types[claim.Object.Kind().String()]++
		if description == nil || description.Type == "" || seen[claim.Object] || len(out.Misfits) == shownMisfits {
			continue
		}
		seen[claim.Object] = true
		if values.Read(claim.Object).Type == "" {
			out.Misfits = append(out.Misfits, claim.Object)
		}
	}
	out.Subjects = len(subjects)
	return out, nil
}
