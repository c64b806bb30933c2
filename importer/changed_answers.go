package importer

import (
	"context"
	"errors"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/compare"
)

// countedAnswers bounds the changed answers that the report of an edition counts. To count an answer, the
// node has to resolve its question twice, so a large count would cost it more than the edition did.
const countedAnswers = 100

// maxCompared is the number of compared questions after which no further page is asked for.
const maxCompared = 5000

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

// ListChangedAnswers lists some of the answers that an import has changed, and counts each once. It reads the pages of
// its diff until enough, which is given the numbers of changed and of compared questions, returns true.
func ListChangedAnswers(ctx context.Context, node *client.Client, id assertion.Hash, listed, perPage int, enough func(changed, compared int) bool) (*ChangedAnswers, error) {
	out := &ChangedAnswers{First: []v1.QuestionDiff{}, Import: id}
	q := client.Query{OnlyChanged: true, Limit: perPage}
	seen := map[assertion.Question]bool{}
	compared := 0
	for {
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
		compared += len(page.Questions) + page.Unchanged
		out.Count, out.Since = len(seen), page.From
		out.AtLeast = out.AtLeast || page.Truncated
		q.Cursor = page.NextCursor
		if q.Cursor == "" {
			return out, nil
		}
		if enough(out.Count, compared) {
			out.AtLeast = true
			return out, nil
		}
	}
}

// enoughToList asks for another page only if the node has ended one early, before there were enough answers to list.
func enoughToList(listed int) func(changed, compared int) bool {
	return func(changed, compared int) bool { return changed >= listed || compared >= maxCompared }
}

// ChangedAnswers lists the answers that a transaction has changed, once it is published. A write-only API key gets none.
func (t *Transaction) ChangedAnswers(ctx context.Context) (*ChangedAnswers, error) {
	answers, err := ListChangedAnswers(ctx, t.node, t.ID, compare.ListedChanges, countedAnswers, enoughToList(compare.ListedChanges))
	if errors.Is(err, client.Code(v1.CodeForbidden)) {
		return nil, nil //nolint:nilnil // there is nothing to list
	}
	return answers, err
}
