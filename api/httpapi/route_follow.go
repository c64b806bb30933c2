package httpapi

import (
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query/find"
)

func followRoute() route {
	path := termsSchema(1, v1.MaxHops)
	return readRoute(parseFollow, find.Follow, route{
		path: "/v1/follow", access: auth.Read, scope: followScope, endpoint: "follow",
		weight: smallWeight, subjects: namesStartAndScope, citesAll: ifChecked,
		id: "follow", tag: tagAnswers, summary: "Where a path of predicates leads from a subject",
		description: "Each hop has its answer, and each chain the verdict of its weakest hop. A list forks a chain, and so does the rival of a disputed answer. " +
			"If a limit ends the walk, the response says `truncated`.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "subject", schema: nameSchema, required: true, example: "Semaglutide", description: "Where the path starts; exact."},
			{in: inQuery, name: "path", schema: path, required: true, repeated: true, example: "nausea_rate",
				description: "A predicate; repeat it for each hop. With a leading `^`, the hop goes backwards to the subjects that have the entity as their value."},
			{in: inQuery, name: "scope", schema: `{"type":"string"}`,
				description: "A prefix such as `alice/`. Only subjects that have it are visited, and it is put before the subject and before text values that lack it. " +
					"Default: the scope of the request or its key, if that ends in a slash."},
		}, briefParams()),
		answers: []answerDoc{{http.StatusOK, "The chains with their answers.", v1.MediaJSON, "FollowResponse"}},
		codes:   []string{v1.CodeUnknownLens, v1.CodeBadCursor},
	})
}

// followScope checks where a path starts. The reader keeps the rest of it within the key's scope.
func followScope(c *call) error {
	if c.query.Get("scope") != "" {
		return checkSubject(c, "scope")
	}
	return checkSubject(c, "subject")
}

// namesStartAndScope adds the scope of a path to its start, because the hops may lead to any subject in it.
func namesStartAndScope(r recordedRead) []string {
	return []string{r.params.Get("subject"), asPrefix(r.params.Get("scope"))}
}

func parseFollow(c *call) find.FollowRequest {
	q := &c.query
	f := find.FollowRequest{
		Ask: q.askOf(q.subjectOnly()), Lens: q.lens(), Path: q.terms("path", v1.MaxHops),
		Scope: unicode15.NFC(strings.TrimSuffix(q.Get("scope"), "*")), Window: q.window(), Patience: c.workLimit(),
	}
	if len(f.Path) == 0 {
		q.refuse(missing("path", "name a predicate for each hop, as in path=employer&path=city"))
	}
	return f
}
