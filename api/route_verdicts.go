package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func verdictsRoute() route {
	return read(parseVerdicts, query.Reader.Verdicts, route{
		path: "/v1/verdicts", access: auth.Read, scope: optionalPrefix, endpoint: "verdicts",
		id: "verdicts", tag: tagAnswers, summary: "How many answers have each verdict, in total and by predicate",
		description: "Counts the cells of /v1/table. The counts of all subjects are kept with the list of conflicts, and the read waits until they have caught up with the log. " +
			"Those of a prefix take as long as its table.",
		params:  slices.Concat([]paramDoc{subjectPrefixParam()}, listParams(), []paramDoc{cursorParam()}),
		answers: []answerDoc{{http.StatusOK, "The counts.", v1.MediaJSON, "VerdictsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseVerdicts(c *call) query.VerdictsRequest {
	return query.VerdictsRequest{Prefix: c.subjectPrefix(), Window: c.query.window()}
}
