package api

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func subjectsRoute() route {
	return read(parseSubjects, query.Reader.Subjects, route{
		path: "/v1/subjects", access: auth.Read, scope: func(c *call) error { return checkSubject(c, "prefix") }, endpoint: "subjects",
		id: "subjects", tag: tagAnswers, summary: "The subjects and their predicates",
		description: "`/v1/subjects/{name}` describes one subject, and `/v1/directory` lists the predicates with examples.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "prefix", schema: `{"type":"string"}`, example: "Sema", description: "What the subjects begin with."}},
			listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SubjectsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseSubjects(c *call) query.SubjectsRequest {
	q := &c.query
	return query.SubjectsRequest{Prefix: strings.TrimSuffix(norm.NFC.String(q.Get("prefix")), "*"), Limit: q.limit(), Cursor: q.Get("cursor")}
}
