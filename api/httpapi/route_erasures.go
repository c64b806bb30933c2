package httpapi

import (
	"io"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/changes"
)

func erasuresRoute() route {
	return readRoute(noParameters, changes.Erasures, route{
		path: "/v1/erasures", access: auth.Audit,
		weight: smallWeight, citesAll: always,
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
	if err := restrictingBody(c, &request, "prefix", "texts.prefix"); err != nil {
		return err
	}
	if err := liftWriteDeadline(c); err != nil {
		return err
	}
	answer, err := s.writer.Erase(c.Request().Context(), c.writeRequest(), request)
	if err != nil {
		return err
	}
	setIndex(c, answer.Index)
	return s.ok(c, answer)
}

func purgeStatusRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster/purge", access: auth.Backup, handler: (*Server).purge,
		id: "purgeStatus", tag: tagCluster, summary: "Where erased content may still be",
		description: "After an erasure every node rewrites its files. This asks each member how far it is, and lists the scheduled backups from before.",
		answers:     []answerDoc{{http.StatusOK, "The state of each member, and the backups.", v1.MediaJSON, "PurgeStatus"}},
		codes:       readCodes(),
	}
}

func purgeRoute() route {
	r := purgeStatusRoute()
	r.method, r.access, r.id, r.summary = http.MethodPost, auth.Admin, "purge", "Rewrite files that may hold erased content"
	r.description = "Every member that answers checks its files again, and repeats at once what has failed. The answer does not wait for that. Repeating it is safe."
	return r
}

func (s *Server) purge(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	// Whoever sends a name here must not take the answer for an erasure.
	if n, _ := io.CopyN(io.Discard, c.Request().Body, 1); n > 0 {
		return fault.Invalid("body", "this route takes none", "send no body; to erase something, use POST /v1/erasures")
	}
	status, err := c.store.PurgeStatus(c.waitContext(), c.Request().Method == http.MethodPost)
	if err != nil {
		return err
	}
	if c.Request().Method == http.MethodPost {
		s.recordAct(c, assertion.AuditEvent{Topic: assertion.ActCluster, Action: "purge"})
	}
	return s.ok(c, status)
}
