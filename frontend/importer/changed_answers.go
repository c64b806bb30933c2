package importer

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/compare"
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
	return ListChangedAnswers(ctx, t.node, t.ID, compare.ListedChanges, countedAnswers)
}
