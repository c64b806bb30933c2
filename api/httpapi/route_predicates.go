package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/lint"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/query/schemachange"
)

func describeRoute() route {
	return accept(v1.MaxAssertBytes, describedPredicate, route{
		path: "/v1/predicates", access: auth.Describe, quotingCode: assertion.CodePredicateInvalid,
		id: "describePredicate", tag: tagKnowledge, summary: "Replace a predicate's whole schema",
		description: "How its values are read and compared: type, unit, one value or many, tolerance, whether evidence ages, and other names that ask for it. It changes no claim. It replaces the whole description, except that the standing rules `prefer` and `lens` stay unless it names them. If it has and names none, it gets those of a name that it takes over from another predicate, except in a stage, or with the header `X-Verbatim: true` or `Prefer: return=minimal`. It is refused if it would change a stored amount or date, or bring back a value that an edition has replaced, except in a stage or with `X-Verbatim`. With `removed` the description is taken back.",
		body:        entryBody("PredicateContent", `{"name": "nausea_rate", "description": "Share of patients who report nausea", "aliases": ["nausea incidence"], "type": "number", "unit": "%", "values": "one"}`),
		codes:       []string{assertion.CodePredicateInvalid, v1.CodeFormatTooLow},
	})
}

func describedPredicate(_ *call, body []byte) (assertion.Entry, error) {
	p, err := assertion.DecodeSchemaJSON(body)
	if err != nil {
		return nil, err
	}
	return p, descriptions.Check(p)
}

func changePredicateRoute() route {
	r := describeRoute()
	r.method, r.id, r.summary = http.MethodPatch, "changePredicate", "Change a predicate's schema"
	r.description = "A field that is left out stays, and null clears it. A new type drops the fields that cannot go with it. " +
		"A change under an alias goes to the predicate that has the alias. A name without a schema begins with that of a name that it takes as an alias. " +
		"It is refused if it would change a stored amount or date, or bring back a value that an edition has replaced."
	r.body = entryBody("PredicateChange", `{"name": "nausea_rate", "type": "number", "unit": "%", "allow": ["0 to 100"], "tolerance": null}`)
	r.handler = storeBody(v1.MaxAssertBytes, func(c *call, body []byte) (*v1.AssertResponse, error) {
		name, fields, err := descriptions.DecodeChange(body)
		if err != nil {
			return nil, err
		}
		return c.server.writer.ChangePredicate(c.Request().Context(), c.writeRequest(), name, fields)
	})
	return ifUnchanged("Nothing is stored if it would replace a field that has changed since.", r)
}

func checkSchemasRoute() route {
	return readRoute(parseSchemaCheck, schemachange.Check, route{
		method: http.MethodPost, path: "/v1/predicates/check", access: auth.Read, quotingCode: assertion.CodePredicateInvalid,
		id: "checkSchemas", tag: tagKnowledge, summary: "Check schemas against what is stored",
		description: "Refuses schemas that would change a stored amount or date, or bring back a value that an edition has replaced. " +
			"Ask before you send schemas in a stage or with `X-Verbatim`. Stores nothing.",
		body: &bodyDoc{description: "The schemas.", media: []string{v1.MediaJSON}, schemas: []string{"SchemaCheckRequest"},
			example: `{"schemas":[{"name":"nausea_rate","type":"number","unit":"%","values":"one"}]}`},
		answers: []answerDoc{{http.StatusOK, "They change nothing that is stored.", v1.MediaJSON, "SchemaCheckResponse"}},
		codes:   append(bodyCodes(), assertion.CodeInvalidJSON, assertion.CodePredicateInvalid, assertion.CodeHashInvalid, assertion.CodeTooManyCombiningMarks),
	})
}

func parseSchemaCheck(c *call) (req v1.SchemaCheckRequest) {
	if err := strictBodyWithin(c, v1.MaxBatchBytes, &req); err != nil {
		c.query.err = err
		return req
	}

	for i, p := range req.Schemas {
		err := p.Normalize()
		if err == nil {
			err = p.Validate()
		}
		if err != nil {
			c.query.err = fault.InField(fmt.Sprintf("schemas[%d]", i), err)
			return req
		}
	}
	return req
}

func predicatesRoute() route {
	return readRoute(parsePredicates, records.Predicates, route{
		path: "/v1/predicates", access: auth.Read, writeOnly: namedPredicates, scope: keptByReader, endpoint: "predicates",
		weight: weightOfPredicates, citesAll: ifChecked,
		id: "predicates", tag: tagKnowledge, summary: "The predicates, and what the data say",
		description: "Each with its description, if it has one, and what its newest claims show: subjects, types of value, and spellings that do not fit the description.",
		params: append(listParams(),
			paramDoc{in: inQuery, name: "name", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists only this predicate, whether or not it is in use; `after` is then ignored."},
			paramDoc{in: inQuery, name: "names", schema: fmt.Sprintf(`{"type":"array","items":{"type":"string"},"maxItems":%d}`, v1.MaxNamedPredicates), repeated: true,
				description: "Like `name`, but it may be repeated. The predicates are listed in the order in which they are given."},
			paramDoc{in: inQuery, name: "after", schema: `{"type":"string"}`, example: "nausea_rate", description: "Lists those after this name: `next` of the page before."}),
		answers: []answerDoc{{http.StatusOK, "The predicates in the order of their names.", v1.MediaJSON, "PredicatesResponse"}},
	})
}

func weightOfPredicates(c *call) heavyread.Weight {
	if c.query.Has("name") {
		return heavyread.Small
	}
	return heavyread.Heavy
}

func parsePredicates(c *call) records.PredicatesRequest {
	q := &c.query
	req := records.PredicatesRequest{Limit: q.limit(), After: q.Get("after")}
	if len(q.Values["names"]) > v1.MaxNamedPredicates {
		q.refuse(fault.Invalid("names", "it is given too often", fmt.Sprintf("ask for at most %d predicates at once", v1.MaxNamedPredicates)))
	}
	for _, name := range slices.Concat(q.Values["name"], q.Values["names"]) {
		if name != "" {
			req.Only = append(req.Only, unicode15.NFC(name))
		}
	}
	return req
}

func directoryRoute() route {
	return readRoute(parseDirectory, find.Directory, route{
		path: "/v1/directory", access: auth.Read, scope: optionalPrefix, endpoint: "directory",
		subjects: namesPrefix("subject"),
		id:       "directory", tag: tagAnswers, summary: "The predicates in use, with examples",
		description: "Each predicate with its description, its number of subjects, and some of them with their answers.",
		params:      append(listParams(), subjectPrefixParam(), cursorParam()),
		answers:     []answerDoc{{http.StatusOK, "The predicates, sorted by name.", v1.MediaJSON, "DirectoryResponse"}},
		codes:       []string{v1.CodeBadCursor},
	})
}

func parseDirectory(c *call) find.DirectoryRequest {
	return find.DirectoryRequest{Prefix: c.subjectPrefix(), Window: c.query.window(), Lens: c.query.lens()}
}

var lintKinds = []string{v1.LintNearPredicates, v1.LintNearSubjects, v1.LintNearSources, v1.LintMisfit, v1.LintStale, v1.LintOrphaned}

func lintRoute() route {
	kind := "(" + strings.Join(lintKinds, "|") + ")"
	return readRoute(parseLint, lint.Lint, route{
		path: "/v1/lint", access: auth.Read, scope: optionalPrefix, endpoint: "lint",
		subjects: namesPrefix("subject"),
		id:       "lint", tag: tagKnowledge, summary: "Near names, misfit values, stale and orphaned claims",
		description: "A page does a bounded amount of work, so it can be empty and still have a `next_cursor`.",
		params: append(listParams(), subjectPrefixParam(), cursorParam(), paramDoc{
			in: inQuery, name: "kind", schema: `{"type":"string","pattern":"^` + kind + `(,` + kind + `)*$"}`, example: "near_subjects",
			description: "Kinds of finding, separated by commas: " + strings.Join(lintKinds, ", ") + ". Default: all."}),
		answers: []answerDoc{{http.StatusOK, "The findings.", v1.MediaJSON, "LintResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseLint(c *call) lint.LintRequest {
	q := &c.query
	req := lint.LintRequest{Prefix: c.subjectPrefix(), Limit: q.limit(), Cursor: q.Get("cursor"), Kinds: lintKinds}
	if q.Has("kind") {
		req.Kinds = slices.Sorted(strings.SplitSeq(q.Get("kind"), ","))
	}
	for _, kind := range req.Kinds {
		if !slices.Contains(lintKinds, kind) {
			q.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is not a kind of finding", kind), "use "+strings.Join(lintKinds, ", ")))
		}
	}
	return req
}
