package api

import (
	"net/http"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
)

func subjectsRoute() route {
	return read(planSubjects, route{
		path: "/v1/subjects", access: auth.Read, scope: func(c *call) error { return checkSubject(c, "prefix") }, endpoint: "subjects",
		id: "subjects", tag: tagAnswers, summary: "The subjects and their predicates",
		description: "`/v1/subjects/{name}` describes one subject, and `/v1/directory` lists the predicates with examples.",
		params: slices.Concat([]paramDoc{{in: inQuery, name: "prefix", schema: `{"type":"string"}`, example: "Sema", description: "What the subjects begin with."}},
			listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "SubjectsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func planSubjects(c *call) readPlan {
	limit := c.query.limit()
	begin := strings.TrimSuffix(norm.NFC.String(c.query.Get("prefix")), "*")
	return func(r reader) (any, error) {
		subjects, next, err := r.view.Subjects(begin, c.query.Get("cursor"), limit)
		if err != nil {
			return nil, err
		}
		out := v1.SubjectsResponse{NextCursor: next, Index: r.index()}
		out.Subjects, err = fillPage(subjects, limit, func(s string) (v1.Subject, error) {
			predicates, err := r.view.Predicates(s, v1.MaxLimit)
			return v1.Subject{Subject: s, Predicates: append([]string{}, predicates...)}, err
		})
		switch {
		case err != nil:
		case len(out.Subjects) < len(subjects): // ask for the cursor of the shorter page
			_, out.NextCursor, err = r.view.Subjects(begin, c.query.Get("cursor"), len(out.Subjects))
		case len(subjects) == 0:
			out.DidYouMean, err = r.suggest(ask{filter: under(begin, "")})
		}
		return out, err
	}
}
