package lint

import (
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// LintRequest asks for a page of findings of some kinds, about the subjects with a prefix.
type LintRequest struct {
	Prefix string
	Kinds  []string
	Limit  int
	Cursor string
}

// A page checks up to lintChunks chunks of lintChunk names or claims.
const (
	lintChunk  = 1000
	lintChunks = 10
)

// linter checks the subjects with a prefix for some kinds of finding.
type linter struct {
	query.Reader
	prefix string
	kinds  []string
}

func (l linter) wants(kind string) bool { return slices.Contains(l.kinds, kind) }

// lintStages each check the chunk at a cursor, and return the cursor of the next one.
var lintStages = []func(l linter, chunk string) (findings []v1.LintFinding, next string, err error){
	linter.checkPredicates, linter.checkSubjects, linter.checkClaims, linter.checkSources,
}

// Lint looks for similar names, values that do not fit their predicate, and stale or orphaned
// claims. Its cursor has the stage, how many findings of the chunk were already returned, and the chunk.
func Lint(r query.Reader, req LintRequest) (*v1.LintResponse, error) {
	l := linter{r, req.Prefix, req.Kinds}
	stage, rest, err := paging.SplitCursor(req.Cursor, len(lintStages))
	if err != nil {
		return nil, err
	}
	returned, chunk, err := paging.SplitCursor(rest, math.MaxInt32)
	if err != nil {
		return nil, err
	}
	out := &v1.LintResponse{Findings: []v1.LintFinding{}, Index: l.Index()}
	budget := paging.NewBudget(req.Limit)
	for range lintChunks {
		findings, next, err := lintStages[stage](l, chunk)
		err = cmp.Or(err, r.Step())
		if err != nil {
			return nil, err
		}
		for ; returned < len(findings) && !budget.Full(); returned++ {
			out.Findings = append(out.Findings, findings[returned])
			budget.Add(paging.JSONSize(&findings[returned]))
		}
		if returned < len(findings) {
			break
		}
		returned, chunk = 0, next
		if next == "" {
			stage++
		}
		if stage == len(lintStages) {
			return out, nil
		}
	}
	out.NextCursor = paging.JoinCursor(stage, paging.JoinCursor(returned, chunk))
	return out, nil
}
