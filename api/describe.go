package api

import (
	"net/http"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func describeSubjectRoute() route {
	return read(parseDescribe, query.Reader.Describe, route{
		path: "/v1/subjects/:name", access: auth.Read, scope: subjectInPath, endpoint: "describe",
		id: "describeSubject", tag: tagAnswers, summary: "Everything known of an entity",
		description: "Its aliases, the answer for each predicate, narrower subjects, and the questions that have it as a value. " +
			"`limit` and `cursor` page the three lists together. An unknown name gets empty lists and `did_you_mean`.",
		params: append([]paramDoc{{in: inPath, name: "name", schema: nameSchema, required: true, example: "Semaglutide",
			description: "Any name of the entity, percent-encoded."}}, briefParams()...),
		answers: []answerDoc{{http.StatusOK, "What is known.", v1.MediaJSON, "DescribeResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// subjectInPath is the scope of a route whose path names the subject.
func subjectInPath(c *call) error {
	if err := auth.CheckSubject(c.key, norm.NFC.String(c.Param("name"))); err != nil {
		return fault.OutOfScope("name", err.Error(), "name a subject in the scope of the key")
	}
	return nil
}

func parseDescribe(c *call) query.DescribeRequest {
	q := &c.query
	f := assertion.Filter{Subject: norm.NFC.String(c.Param("name"))}
	if f.Subject == "" || !utf8.ValidString(f.Subject) || strings.ContainsRune(f.Subject, 0) {
		q.refuse(fault.Invalid("name", "not the name of a subject", "give a percent-encoded UTF-8 name, or see /v1/directory"))
	}
	q.narrow(&f)
	return query.DescribeRequest{Ask: q.askOf(f), Lens: q.lens("consensus"), Window: q.window()}
}
