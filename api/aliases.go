package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func joinNamesRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeAliasJSON), route{
		path: "/v1/concepts/aliases", access: auth.Admin,
		id: "alias", tag: tagKnowledge, summary: "Join two names of one entity",
		description: "Questions are read under all names of their subject. With `removed` the names are parted again.",
		body:        entryBody("AliasContent", `{"alias": "Ozempic", "canonical": "Semaglutide"}`),
		codes:       []string{assertion.CodeAliasInvalid},
	})
}

func aliasesRoute() route {
	return read(parseAliases, query.Reader.Aliases, route{
		path: "/v1/concepts/aliases", access: auth.Read, endpoint: "aliases",
		id: "aliases", tag: tagKnowledge, summary: "The aliases that hold",
		params:  slices.Concat(listParams(), []paramDoc{cursorParam()}, pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "AliasesResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseAliases(c *call) query.AliasesRequest {
	return query.AliasesRequest{Limit: c.query.limit(), After: cursor(&c.query, query.ParseAliasCursor)}
}
