package api

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

var lintKinds = []string{v1.LintNearPredicates, v1.LintNearSubjects, v1.LintMisfit, v1.LintStale, v1.LintOrphaned}

func lintRoute() route {
	kind := "(" + strings.Join(lintKinds, "|") + ")"
	return read(parseLint, query.Reader.Lint, route{
		path: "/v1/lint", access: auth.Read, scope: optionalPrefix, endpoint: "lint",
		id: "lint", tag: tagKnowledge, summary: "Near names, misfit values, stale and orphaned claims",
		description: "A page does a bounded amount of work, so it can be empty and still have a `next_cursor`.",
		params: append(listParams(), subjectPrefixParam(), cursorParam(), paramDoc{
			in: inQuery, name: "kind", schema: `{"type":"string","pattern":"^` + kind + `(,` + kind + `)*$"}`, example: "near_subjects",
			description: "Kinds of finding, separated by commas: " + strings.Join(lintKinds, ", ") + ". Default: all."}),
		answers: []answerDoc{{http.StatusOK, "The findings.", v1.MediaJSON, "LintResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseLint(c *call) query.LintRequest {
	q := &c.query
	req := query.LintRequest{Prefix: c.subjectPrefix(), Limit: q.limit(), Cursor: q.Get("cursor"), Kinds: lintKinds}
	if q.Has("kind") {
		req.Kinds = slices.Sorted(strings.SplitSeq(q.Get("kind"), ","))
	}
	for _, kind := range req.Kinds {
		if !slices.Contains(lintKinds, kind) {
			q.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is not a kind of finding", kind), "use "+strings.Join(lintKinds, ", ")))
		}
	}
	return req
}
