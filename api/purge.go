package api

import (
	"io"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

func purgeStatusRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/cluster/purge", access: auth.Admin, handler: (*Server).purge,
		id: "purgeStatus", tag: tagCluster, summary: "Where erased content may still be",
		description: "After an erasure every node rewrites its files. This asks each member how far it is, and lists the scheduled backups from before.",
		answers:     []answerDoc{{http.StatusOK, "The state of each member, and the backups.", v1.MediaJSON, "PurgeStatus"}},
		codes:       readCodes(),
	}
}

func purgeRoute() route {
	r := purgeStatusRoute()
	r.method, r.id, r.summary = http.MethodPost, "purge", "Rewrite files that may hold erased content"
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
	status, err := c.store.PurgeStatus(c.bounded(), c.Request().Method == http.MethodPost)
	if err != nil {
		return err
	}
	return s.ok(c, status)
}
