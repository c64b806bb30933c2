package api

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
)

var lintKinds = []string{v1.LintNearPredicates, v1.LintNearSubjects, v1.LintMisfit, v1.LintStale, v1.LintOrphaned}

func lintRoute() route {
	kind := "(" + strings.Join(lintKinds, "|") + ")"
	return read(planLint, route{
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

// A page checks up to lintChunks chunks of lintChunk subjects or claims.
const (
	lintChunk  = 1000
	lintChunks = 10
)

// linter checks the subjects with a prefix for some kinds of finding.
type linter struct {
	reader
	prefix string
	kinds  []string
}

func (l linter) wants(kind string) bool { return slices.Contains(l.kinds, kind) }

// lintPasses each check the chunk at a cursor, and return the cursor of the next one.
var lintPasses = []func(l linter, chunk string) (findings []v1.LintFinding, next string, err error){
	linter.checkPredicates, linter.checkSubjects, linter.checkClaims,
}

func planLint(c *call) readPlan {
	q := &c.query
	prefix, limit, kinds := c.subjectPrefix(), q.limit(), lintKinds
	if q.Has("kind") {
		kinds = sortedSet(strings.Split(q.Get("kind"), ","))
	}
	for _, kind := range kinds {
		if !slices.Contains(lintKinds, kind) {
			q.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is not a kind of finding", kind), "use "+strings.Join(lintKinds, ", ")))
		}
	}
	return func(r reader) (any, error) { return linter{r, prefix, kinds}.run(q.Get("cursor"), limit) }
}

// run returns one page. Its cursor has the pass, how many findings of the chunk were
// already returned, and the chunk.
func (l linter) run(cursor string, limit int) (*v1.LintResponse, error) {
	pass, rest, err := splitCursor(cursor, len(lintPasses))
	if err != nil {
		return nil, err
	}
	returned, chunk, err := splitCursor(rest, math.MaxInt32)
	if err != nil {
		return nil, err
	}
	out := &v1.LintResponse{Findings: []v1.LintFinding{}, Index: l.index()}
	budget := paging.NewBudget(limit)
	for range lintChunks {
		findings, next, err := lintPasses[pass](l, chunk)
		if err != nil {
			return nil, err
		}
		for ; returned < len(findings) && !budget.Full(); returned++ {
			out.Findings = append(out.Findings, findings[returned])
			budget.Add(jsonSize(&findings[returned]))
		}
		if returned < len(findings) {
			break
		}
		if returned, chunk = 0, next; next == "" {
			pass++
		}
		if pass == len(lintPasses) {
			return out, nil
		}
	}
	out.NextCursor = joinCursor(pass, joinCursor(returned, chunk))
	return out, nil
}
