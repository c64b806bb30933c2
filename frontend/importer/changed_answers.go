package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// countedAnswers bounds the changed answers that the report of an edition counts.
const countedAnswers = 10_000

// ChangedAnswers lists the answers that an import has changed.
type ChangedAnswers struct {
	Count int `json:"count"`
	// AtLeast says that not all questions were compared.
	AtLeast bool              `json:"at_least,omitempty"`
	First   []v1.QuestionDiff `json:"first"`
	// Import is the id by which a diff lists them all.
	Import assertion.Hash `json:"import"`
	// Since is the second before the import took effect, in unix time.
	Since uint64 `json:"since"`
}

// ListChangedAnswers lists some of the answers that an import has changed, and counts them up to about a bound.
func ListChangedAnswers(ctx context.Context, node *client.Client, id assertion.Hash, listed, counted int) (*ChangedAnswers, error) {
	out, seen := &ChangedAnswers{First: []v1.QuestionDiff{}, Import: id}, map[assertion.Question]bool{}
	for q, more := (client.Query{OnlyChanged: true, Limit: min(counted, v1.MaxLimit)}), true; more; more = q.Cursor != "" && len(seen) < counted {
		page, err := node.ImportDiff(ctx, q, id)
		if err != nil {
			return nil, err
		}
		for _, d := range page.Questions {
			question := assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
			if !seen[question] && len(out.First) < listed {
				out.First = append(out.First, d)
			}
			seen[question] = true
		}
		q.Cursor, out.Since = page.NextCursor, page.From
		out.AtLeast = out.AtLeast || page.Truncated || q.Cursor != "" && len(seen) >= counted
	}
	out.Count = len(seen)
	return out, nil
}

// ChangedAnswers lists the answers that a transaction has changed, once it is published.
func (t *Transaction) ChangedAnswers(ctx context.Context) (*ChangedAnswers, error) {
	return ListChangedAnswers(ctx, t.node, t.ID, listedChanges, countedAnswers)
}

// listAnswers adds the changed answers to the report of an edition that has taken effect. A first edition
// does without them.
func (r *run) listAnswers(ctx context.Context) {
	report := &r.edition.report
	if report.First || r.deferred {
		return
	}
	var err error
	if report.Answers, err = ListChangedAnswers(ctx, r.record.node, r.record.ID, listedChanges, countedAnswers); err != nil {
		r.warn(fmt.Sprintf("the edition is complete, but the changed answers could not be listed (stemectl diff --import %s): %v", r.record.ID.Short(), err))
	}
}
