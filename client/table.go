package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
)

// ErrIncompleteTable says that a table stopped before its end, so rows may be missing.
var ErrIncompleteTable = errors.New("the table is incomplete")

// TableQuery selects the rows and columns of a table. Show are the columns, by default all
// predicates with an answer. Without a Limit, the table has all rows.
type TableQuery struct {
	FindQuery
	// Exact takes Subject as one name instead of a prefix.
	Exact bool
	// With is v1.TableWithSources or v1.TableWithAnswers, to add that to each cell.
	With string
}

// Table streams the resolved answers of one state, with a row for each entity. It calls header
// once and row for each row, and stops at their first error. A table that is cut off gives
// ErrIncompleteTable.
func (c *Client) Table(ctx context.Context, q TableQuery, header func(*v1.TableHeader) error, row func(*v1.TableRow) error) (*v1.TableEnd, error) {
	v := c.findValues(q.FindQuery)
	if q.Exact {
		v.Set("exact", "true")
	}
	if q.With != "" {
		v.Set("with", q.With)
	}
	var answer opened
	if err := c.do(ctx, call{method: http.MethodGet, path: "/v1/table", query: v}, &answer); err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	for lines := json.NewDecoder(answer.Body); ; {
		var line v1.TableLine
		err := lines.Decode(&line)
		switch {
		case err != nil:
			err = fmt.Errorf("%w: the answer of %s broke off (%w); ask again", ErrIncompleteTable, answer.endpoint, err)
		case line.Error != "":
			err = fmt.Errorf("%w: %s", ErrIncompleteTable, line.Error)
		case line.Header != nil:
			err = header(line.Header)
		case line.Row != nil:
			err = row(line.Row)
		case line.End != nil:
			return line.End, nil
		}
		if err != nil {
			return nil, err
		}
	}
}

// Verdicts counts the answers by verdict, in total and for one page of predicates. q's Subject is a prefix.
func (c *Client) Verdicts(ctx context.Context, q Query) (*v1.VerdictsResponse, error) {
	return get[v1.VerdictsResponse](ctx, c, "/v1/verdicts", c.values(q))
}
