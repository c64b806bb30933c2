package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func directoryRoute() route {
	return read(parseDirectory, query.Reader.Directory, route{
		path: "/v1/directory", access: auth.Read, scope: optionalPrefix, endpoint: "directory",
		id: "directory", tag: tagAnswers, summary: "The predicates in use, with examples",
		description: "Each predicate with its description, its number of subjects, and some of them with their answers by consensus.",
		params:      append(listParams(), subjectPrefixParam(), cursorParam()),
		answers:     []answerDoc{{http.StatusOK, "The predicates, sorted by name.", v1.MediaJSON, "DirectoryResponse"}},
		codes:       []string{v1.CodeBadCursor},
	})
}

func parseDirectory(c *call) query.DirectoryRequest {
	return query.DirectoryRequest{Prefix: c.subjectPrefix(), Window: c.query.window(), Lens: c.query.lens("consensus")}
}
