package importer

import (
	"context"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/timing"
)

// ChangedAnswers lists the answers that changed between two times.
type ChangedAnswers struct {
	Count int `json:"count"`
	// AtLeast says that not all questions could be compared.
	AtLeast bool              `json:"at_least,omitempty"`
	First   []v1.QuestionDiff `json:"first"`
	// Since is the time, in unix seconds, from which a diff lists them all.
	Since uint64 `json:"since"`
}

// awaitNextSecond waits until the cluster's clock has passed its last change before the import. A
// diff tells only whole seconds apart, and would otherwise miss what the import did in that second.
func (r *record) awaitNextSecond(ctx context.Context) error {
	const clockSkew = 5
	if uint64(time.Now().Unix()) > r.StartedAt+clockSkew {
		return nil
	}
	if timing.Sleep(ctx, time.Until(r.opened.Add(time.Second))) != nil {
		return ctx.Err()
	}
	return nil
}

func changedAnswers(ctx context.Context, node *client.Client, since uint64) (*ChangedAnswers, error) {
	out, seen := &ChangedAnswers{First: []v1.QuestionDiff{}, Since: since}, map[assertion.Question]bool{}
	for q, more := (client.Query{OnlyChanged: true, Limit: v1.MaxLimit}), true; more; more = q.Cursor != "" {
		page, err := node.Changes(ctx, q, since)
		if err != nil {
			return nil, err
		}
		for _, d := range page.Questions {
			question := assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
			if !seen[question] && len(out.First) < listedChanges {
				out.First = append(out.First, d)
			}
			seen[question] = true
		}
		q.Cursor, out.AtLeast = page.NextCursor, out.AtLeast || page.Truncated
	}
	out.Count = len(seen)
	return out, nil
}

// comparesAnswers reports whether the changed answers are listed, which a first edition does not need.
func (r *run) comparesAnswers() bool {
	return r.edition != nil && r.edition.report.Editions > 0 && !r.edition.report.First && !r.deferred
}
