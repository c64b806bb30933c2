package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func conflictsRoute() route {
	return read(parseConflicts, query.Reader.Conflicts, route{
		path: "/v1/conflicts", access: auth.Read, endpoint: "conflicts",
		id: "conflicts", tag: tagAnswers, summary: "The most contested questions",
		description: "The pages come in the order of the conflict at the last change of each question; the figures are those of now. Where they cannot be read from sums, the newest 1,000 claims on the question count.",
		params:      append(listParams(), cursorParam()),
		answers:     []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "ConflictsResponse"}},
		codes:       []string{v1.CodeBadCursor},
	})
}

func parseConflicts(c *call) query.ConflictsRequest {
	return query.ConflictsRequest{Limit: c.query.limit(), Cursor: c.query.Get("cursor")}
}
