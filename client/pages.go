package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/text/incomplete"
)

// Rows walks the rows of a table until the end or the first error. It reads pages of Limit rows, by default v1.MaxLimit,
// but all further rows of a sorted table at once. No request is open while the loop runs, so that may take its time and
// write. A row that stays in the table is yielded exactly once, even if a page breaks off and is read again. Expired or
// truncated answers give ErrIncompleteTable, unless the query has AcceptLoss.
func (c *Client) Rows(ctx context.Context, q TableQuery) iter.Seq2[*v1.TableRow, error] {
	read := func(from FindQuery) (got listPage[*v1.TableRow], _ error) {
		q := q
		q.FindQuery, q.NoTotal = from, true
		rows, end, err := c.wholeTable(ctx, q)
		if err != nil {
			return got, err
		}

		if loss, ok := errors.AsType[*incomplete.Loss](incomplete.Refuse(incomplete.Own(end))); ok && !q.AcceptLoss {
			return got, fmt.Errorf("%w: %s; %s", ErrIncompleteTable, loss.Detail, loss.Fix("AcceptLoss (strict=false)"))
		}

		got.entries, got.cursor, got.after = rows, end.NextCursor, end.NextAfter
		return got, nil
	}
	list := pagedList[*v1.TableRow]{read: read, subject: func(row *v1.TableRow) string { return row.Subject }, unlimited: true}

	return func(yield func(*v1.TableRow, error) bool) {
		for page, err := range list.pages(q.FindQuery) {
			if err != nil {
				yield(nil, err)
				return
			}
			for _, row := range page.entries {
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
	read := func(from FindQuery) (listPage[v1.FindMatch], error) {
		found, err := c.Find(ctx, from)
		if err != nil {
			return listPage[v1.FindMatch]{}, err
		}
		return listPage[v1.FindMatch]{entries: found.Matches, cursor: found.NextCursor, after: found.NextAfter, found: found}, nil
	}
	list := pagedList[v1.FindMatch]{read: read, subject: func(match v1.FindMatch) string { return match.Subject }}

	return func(yield func(*v1.FindResponse, error) bool) {
		for page, err := range list.pages(q) {
			if err == nil {
				page.found.Matches = page.entries
			}
			if !yield(page.found, err) {
				return
			}
		}
	}
}

// listPage has some entries of a pagedList, and says where the next ones begin.
type listPage[E any] struct {
	entries       []E
	cursor, after string
	// found is the response, if the list is that of Find.
	found *v1.FindResponse
}

// pagedList is a table or the matches of Find.
type pagedList[E any] struct {
	read    func(FindQuery) (listPage[E], error)
	subject func(E) string
	// unlimited says that a request without a limit gets all entries.
	unlimited bool
}

// pages yields one page after the other, each of which begins behind the last name. A sorted list has only offsets, which
// the writes of a loop would shift. So a loop that wants more than its first page gets what is left of a new reading.
func (l pagedList[E]) pages(q FindQuery) iter.Seq2[listPage[E], error] {
	return func(yield func(listPage[E], error) bool) {
		q := q
		if q.Limit == 0 {
			q.Limit = v1.MaxLimit
		}

		for {
			page, err := l.read(q)
			seen := map[string]bool{}
			for _, entry := range page.entries {
				seen[l.subject(entry)] = true
			}
			if !yield(page, err) || err != nil || page.cursor == "" {
				return
			}

			if page.after == "" {
				l.yieldUnseen(q, seen, yield)
				return
			}
			q.After, q.Cursor = page.after, ""
		}
	}
}

// yieldUnseen reads a list to its end, and only then yields the entries that were not seen.
func (l pagedList[E]) yieldUnseen(q FindQuery, seen map[string]bool, yield func(listPage[E], error) bool) {
	if l.unlimited {
		q.Limit = 0
	}

	var pages []listPage[E]
	for more := true; more; more = q.Cursor != "" {
		page, err := l.read(q)
		if err != nil {
			yield(page, err)
			return
		}

		page.entries = slices.DeleteFunc(page.entries, func(entry E) bool { return seen[l.subject(entry)] })
		for _, entry := range page.entries {
			seen[l.subject(entry)] = true
		}
		if len(page.entries) > 0 || page.cursor == "" {
			pages = append(pages, page)
		}
		q.Cursor = page.cursor
	}

	for _, page := range pages {
		if !yield(page, nil) {
			return
		}
	}
}
