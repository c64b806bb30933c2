package memories

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// emptyPageReads is what an empty page counts as besides. The node has then searched in vain for a way past an import.
const emptyPageReads = 20

// choice is what a scan does with a claim.
type choice int

const (
	skip choice = iota
	take
	// stop ends the scan before the claim.
	stop
)

// scan goes through the claims of a query, in at most so many reads, until it has taken limit of them.
// It returns those, and the cursor of the first claim that it has not dealt with.
func (l *List) scan(ctx context.Context, query client.Query, limit, reads int, choose func(*v1.Assertion) (choice, error)) ([]v1.Assertion, string, error) {
	var taken []v1.Assertion
	query.Limit = min(limit, v1.MaxLimit)    // which is enough unless there is much to skip
	query.NoImported = query.Predicate == "" // passages have a list of their own
	for ; reads > 0; reads-- {
		page, err := l.read(ctx, query)
		if err != nil {
			return nil, "", err
		}
		for i := range page.Assertions {
			chosen := stop
			if len(taken) < limit {
				if chosen, err = choose(&page.Assertions[i]); err != nil {
					return nil, "", err
				}
			}
			switch chosen {
			case take:
				taken = append(taken, page.Assertions[i])
			case stop:
				next, err := l.cursorAfter(ctx, query, i)
				return taken, next, err
			case skip:
			}
		}
		if len(page.Assertions) == 0 {
			reads -= emptyPageReads
		}
		query.Cursor, query.Limit = page.NextCursor, v1.MaxLimit
		if query.Cursor == "" || len(taken) == limit {
			break
		}
	}
	return taken, query.Cursor, nil
}

// cursorAfter returns the cursor that follows the first claims of a query's page.
func (l *List) cursorAfter(ctx context.Context, query client.Query, claims int) (string, error) {
	if claims == 0 {
		return query.Cursor, nil
	}
	query.Limit = claims
	page, err := l.read(ctx, query)
	if err != nil {
		return "", err
	}
	return page.NextCursor, nil
}

func (l *List) read(ctx context.Context, query client.Query) (*v1.QueryResponse, error) {
	query.Consistency = l.Consistency()
	return l.Query(ctx, query)
}
