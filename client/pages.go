package client

import (
	"context"
	"iter"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/gaps"
)

// Rows walks the rows of a table, page by page, until the end or the first error. Limit is the size of a page,
// by default v1.MaxLimit. Each page is read whole before its first row is yielded, so the loop may take its time
// and write. Unless the table is sorted, a row that stays in it is yielded exactly once. The client logs a warning
// if the table is incomplete, because a past has expired or cells are truncated.
func (c *Client) Rows(ctx context.Context, q TableQuery) iter.Seq2[*v1.TableRow, error] {
	return func(yield func(*v1.TableRow, error) bool) {
		q := q
		q.NoTotal = true

		var rows []*v1.TableRow
		warner := c.warnings.ofGaps(ctx)
		read := func(page FindQuery) (pageEnd, error) {
			q.FindQuery, rows = page, nil
			end, err := c.Table(ctx, q, func(*v1.TableHeader) error { return nil }, func(row *v1.TableRow) error {
				rows = append(rows, row)
				return nil
			})
			if err != nil {
				return pageEnd{}, err
			}

			warner.Warn(gaps.Own(end)...)
			return pageEnd{len(rows), end.NextCursor, end.NextAfter}, nil
		}

		for err := range readPages(q.FindQuery, read) {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range rows {
				if !yield(row, nil) {
					return
				}
			}
		}
	}
}

// FindPages walks the pages of Find as Rows walks those of a table. It yields whole pages, because one that is
// Truncated may lack matches.
func (c *Client) FindPages(ctx context.Context, q FindQuery) iter.Seq2[*v1.FindResponse, error] {
	return func(yield func(*v1.FindResponse, error) bool) {
		var found *v1.FindResponse
		read := func(page FindQuery) (_ pageEnd, err error) {
			found, err = c.Find(ctx, page)
			if err != nil {
				return pageEnd{}, err
			}
			return pageEnd{len(found.Matches), found.NextCursor, found.NextAfter}, nil
		}

		for err := range readPages(q, read) {
			if !yield(found, err) {
				return
			}
		}
	}
}

// pageEnd says how many entries a page has, and where the next one begins.
type pageEnd struct {
	entries       int
	cursor, after string
}

// readPages reads one page after the other, and yields after each. It continues behind the last name where
// it can, and else by the offset, as in a sorted list.
func readPages(q FindQuery, read func(FindQuery) (pageEnd, error)) iter.Seq[error] {
	return func(yield func(error) bool) {
		if q.Limit == 0 {
			q.Limit = v1.MaxLimit
		}
		first := q.After
		offset, _ := strconv.Atoi(q.Cursor) // the node refuses a cursor that is no number

		for {
			end, err := read(q)
			if !yield(err) || err != nil || end.cursor == "" {
				return
			}

			offset += end.entries
			q.After, q.Cursor = end.after, ""
			if end.after == "" {
				q.After, q.Cursor = first, strconv.Itoa(offset)
			}
		}
	}
}
