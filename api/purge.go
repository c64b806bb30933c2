package api

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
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

// asksFor reports whether a query has one of the names in the place of a subject. That finds
// those which are too short to be searched for.
func asksFor(rawQuery string, names *assertion.NameMatcher) bool {
	values, _ := url.ParseQuery(rawQuery) // the pairs that can be read are enough
	return slices.ContainsFunc([]string{"subject", "after_subject", "name", "prefix", "q"}, func(parameter string) bool {
		return slices.ContainsFunc(values[parameter], names.Is)
	})
}

// AuditRedactor blanks what was asked in audit records that mention an erased name or cite
// an erased claim. Who asked, when, and the hashes of the claims stay.
func AuditRedactor(erasures []*assertion.Erasure) auditlog.Redactor {
	var names []assertion.NameHash
	claims := map[assertion.Hash]bool{}
	for _, e := range erasures {
		names = append(names, e.Names...)
		for _, claim := range e.Claims {
			claims[claim] = true
		}
	}
	matcher := assertion.NewNameMatcher(names...)
	return func(data []byte) []byte {
		var record v1.AuditRecord
		changed := json.Unmarshal(data, &record) != nil // what cannot be read is not kept
		if slices.ContainsFunc(record.Claims, func(h assertion.Hash) bool { return claims[h] }) || asksFor(record.Query, matcher) {
			record.Query, changed = assertion.ErasedText, true
		}
		if subject, ok := strings.CutPrefix(record.Path, "/v1/subjects/"); ok && matcher.Is(subject) {
			record.Path, changed = assertion.ErasedText, true
		}
		for _, text := range []*string{&record.Path, &record.Query, &record.RequestID} {
			if matcher.Mentions(*text) {
				*text, changed = assertion.ErasedText, true
			}
		}
		if changed {
			data, _ = json.Marshal(record) // texts, numbers and hashes always encode
		}
		return data
	}
}
