package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ErrIncompleteTable says that rows or values of a table may be missing, as when it has stopped before its end.
var ErrIncompleteTable = errors.New("the table is incomplete")

// TableQuery selects the rows and columns of a table. Show are the columns, by default all
// predicates with an answer. Without a Limit, the table has all rows.
type TableQuery struct {
	FindQuery
	// Exact takes Subject as one name instead of a prefix.
	Exact bool
	// Entities, if there are any, take the place of Subject. Each is a name, or a prefix that ends in *.
	Entities []string
	// Contains keeps the rows that have a name with all of its words in it, whatever their case and accents.
	Contains string
	// Imports, if there are any, keep the rows on which a source of one of these imports has a current claim.
	Imports []assertion.Hash
	// VerdictOn is the predicate whose cell must have one of the Verdicts. By default any cell will do.
	VerdictOn string
	// NoTotal lets the node stop at the end of an unsorted page instead of counting all rows.
	NoTotal bool
	// With is v1.TableWithSources or v1.TableWithAnswers, to add that to each cell.
	With string
	// Strict makes the table fail at a cell that does not fit the described type of its column.
	Strict bool
	// AcceptLoss is strict=false: Rows and files go on although answers are expired or truncated, or cells do not fit.
	// It includes Lenient.
	AcceptLoss bool
	// IDs adds a column SOURCE.id for each source whose records a job has matched.
	IDs bool
}

// Table streams the resolved answers of one state, with a row for each entity. It calls header
// once and row for each row, and stops at their first error. A table that is cut off gives
// ErrIncompleteTable.
func (c *Client) Table(ctx context.Context, q TableQuery, header func(*v1.TableHeader) error, row func(*v1.TableRow) error) (*v1.TableEnd, error) {
	var answer opened
	if err := c.do(ctx, c.tableCall(q), &answer); err != nil {
		return nil, err
	}
	defer answer.Body.Close()

	return readTable(answer, header, row)
}

// wholeTable collects the rows of a table. Since nobody has seen them yet, it can start again if the answer breaks off.
func (c *Client) wholeTable(ctx context.Context, q TableQuery) (rows []*v1.TableRow, end *v1.TableEnd, _ error) {
	collect := func(answer opened) (err error) {
		rows = nil
		end, err = readTable(answer, func(*v1.TableHeader) error { return nil }, func(row *v1.TableRow) error {
			rows = append(rows, row)
			return nil
		})
		return err
	}

	if err := c.do(ctx, c.tableCall(q), answerReader(collect)); err != nil {
		return nil, nil, err
	}
	return rows, end, nil
}

func (c *Client) tableCall(q TableQuery) call {
	return call{method: http.MethodGet, path: "/v1/table", query: c.TableValues(q)}
}

func readTable(answer opened, header func(*v1.TableHeader) error, row func(*v1.TableRow) error) (*v1.TableEnd, error) {
	for lines := json.NewDecoder(answer.Body); ; {
		var line v1.TableLine
		err := lines.Decode(&line)
		switch {
		case err != nil:
			err = fmt.Errorf("%w: the answer of %s %w", ErrIncompleteTable, answer.endpoint, unreadable(err))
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

// TableValues returns the parameters of GET /v1/table for a query, as for a link to its file.
func (c *Client) TableValues(q TableQuery) url.Values {
	v := c.findValues(q.FindQuery)
	v["entity"] = q.Entities
	if len(q.Verdicts) > 0 {
		v.Set("verdict", strings.Join(q.Verdicts, ","))
	}
	if q.Contains != "" {
		v.Set("contains", q.Contains)
	}
	for _, id := range q.Imports {
		v.Add("imports", id.String())
	}
	if q.NoTotal {
		v.Set("total", "false")
	}
	if q.VerdictOn != "" {
		v.Set("verdict_on", q.VerdictOn)
	}
	if q.Exact {
		v.Set("exact", "true")
	}
	if q.IDs {
		v.Set("ids", "true")
	}
	if q.Strict || q.AcceptLoss {
		v.Set("strict", strconv.FormatBool(q.Strict))
	}
	if q.With != "" {
		v.Set("with", q.With)
	}
	return v
}

// Verdicts counts the answers by verdict, in total and for one page of predicates. q's Subject is a prefix.
func (c *Client) Verdicts(ctx context.Context, q Query) (*v1.VerdictsResponse, error) {
	return get[v1.VerdictsResponse](ctx, c, "/v1/verdicts", c.values(q))
}

// TableVerdicts is Verdicts for the cells of a table. Unless by is empty, it also counts the rows in groups, by their
// value for that predicate. q's Limit and Cursor page through the predicates and the groups.
func (c *Client) TableVerdicts(ctx context.Context, q TableQuery, by string) (*v1.VerdictsResponse, error) {
	q.Since = false
	v := c.TableValues(q)
	if by != "" {
		v.Set("by", by)
	}
	return get[v1.VerdictsResponse](ctx, c, "/v1/verdicts", v)
}

// VerdictsWithin is Verdicts for a reader that waits only so long for current counts. The response
// says whether they are outdated or still being counted.
func (c *Client) VerdictsWithin(ctx context.Context, q Query, wait time.Duration) (*v1.VerdictsResponse, error) {
	return get[v1.VerdictsResponse](ctx, c, "/v1/verdicts", withWait(c.values(q), wait))
}

func withWait(v url.Values, wait time.Duration) url.Values {
	v.Set("wait_ms", strconv.FormatInt(max(wait.Milliseconds(), 0), 10))
	return v
}
