package api

import (
	"net/http"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func conceptRoute() route {
	return read(parseConcept, query.Reader.Concept, route{
		path: "/v1/concepts/*", access: auth.Read, endpoint: "concepts",
		id: "concept", tag: tagKnowledge, summary: "One entity: its names, predicates and place",
		description: "The path may be a concept path (`scheme://a/b`) or any name.",
		params: slices.Concat([]paramDoc{{in: inPath, name: "path", schema: nameSchema, required: true, example: "Semaglutide", description: "The name."}},
			pastParams()[1:]),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConceptResponse"}},
		codes:   []string{v1.CodeNotFound},
	})
}

// parseConcept takes everything after the slash as the name, so that scheme://a/b needs no escaping.
func parseConcept(c *call) string {
	name := norm.NFC.String(c.Param("*"))
	if name == "" {
		c.query.refuse(fault.Invalid("path", "no name of a concept", "ask for /v1/concepts/scheme://a/b, or for a name"))
	}
	return name
}
