package api

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func erasuresRoute() route {
	return read(noParameters, query.Reader.Erasures, route{
		path: "/v1/erasures", access: auth.Admin,
		id: "erasures", tag: tagHistory, summary: "Who erased how much, when and why",
		answers: []answerDoc{{http.StatusOK, "The erasures, oldest first.", v1.MediaJSON, "ErasuresResponse"}},
	})
}

func eraseRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/erasures", access: auth.Admin, handler: (*Server).erase,
		id: "erase", tag: tagHistory, summary: "Erase claims, or a person, for good",
		description: "Cannot be undone: try `dry_run` first. Hashes, signatures and times stay. Erasing a subject reads every record, " +
			"and the request has no time limit. Repeating it is safe, and finishes an erasure that was interrupted. " +
			"docs/runbooks/erasure.md says what goes.",
		body: &bodyDoc{description: "What to erase, and why.", media: []string{v1.MediaJSON}, schemas: []string{"EraseRequest"},
			example: `{"subjects":["Jane Doe"],"reason":"GDPR Art. 17, ticket 4711","dry_run":true}`},
		answers: []answerDoc{{http.StatusOK, "What was erased, or would be.", v1.MediaJSON, "EraseResponse"}},
		codes: slices.Concat(bodyCodes(), writeCodes(), []string{assertion.CodeMissingField, assertion.CodeInvalidField,
			v1.CodeAssertionNotFound, v1.CodeNotFound, v1.CodeFormatTooLow, v1.CodeTooStale, v1.CodeTimeout}),
	}
}

// erase is POST /v1/erasures. The names are in the body, which no log, trace or audit records.
func (s *Server) erase(c *call) error {
	var request v1.EraseRequest
	if err := strictBody(c, &request); err != nil {
		return err
	}
	err := http.NewResponseController(c.Response().Writer).SetWriteDeadline(time.Time{})
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	answer, err := s.writer.Erase(c.Request().Context(), c.writeRequest(), request)
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}
