package query

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/paging"
)

// fillPage makes the items of one page from the first keys, until the page is full. The
// result is never nil. If it is shorter than keys, the caller must return a cursor.
func fillPage[K, T any](keys []K, limit int, item func(K) (T, error)) ([]T, error) {
	page, budget := make([]T, 0, min(len(keys), limit)), paging.NewBudget(limit)
	for _, key := range keys {
		if budget.Full() {
			break
		}
		made, err := item(key)
		if err != nil {
			return nil, err
		}
		page = append(page, made)
		budget.Add(jsonSize(&page[len(page)-1]))
	}
	return page, nil
}

// dereferenced returns the items that are not nil. The result is never nil.
func dereferenced[T any](items []*T) []T {
	out := make([]T, 0, len(items))
	for _, item := range items {
		if item != nil {
			out = append(out, *item)
		}
	}
	return out
}

// jsonSize is the size of an item in an answer. Claims have a cheaper measure, their Size.
func jsonSize(item any) int {
	var size byteCounter
	encoder := json.NewEncoder(&size)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(item) // an item that cannot be encoded fails the answer later
	return int(size)
}

// byteCounter counts what is written to it.
type byteCounter int

// Write implements io.Writer.
func (c *byteCounter) Write(b []byte) (int, error) {
	*c += byteCounter(len(b))
	return len(b), nil
}

// Window is one page of a list that each request computes in full. Its cursor is an offset.
type Window struct{ Offset, Limit int }

// next returns the cursor of the following page, "" if the list ends with this one.
func (w Window) next(total int) string {
	if end := w.Offset + w.Limit; end < total {
		return strconv.Itoa(end)
	}
	return ""
}

// inWindow returns the page of a list. It is never nil.
func inWindow[T any](w Window, all []T) []T {
	return append([]T{}, firstN(all[min(w.Offset, len(all)):], w.Limit)...)
}

// fillWindow makes the items of the page of a list, and shortens the window if the page is
// full before its end.
func fillWindow[K, T any](w *Window, all []K, item func(K) (T, error)) ([]T, error) {
	keys := inWindow(*w, all)
	page, err := fillPage(keys, w.Limit, item)
	if len(page) < len(keys) {
		w.Limit = len(page)
	}
	return page, err
}

func firstN[T any](all []T, n int) []T { return all[:min(len(all), n)] }

// A cursor over several names says which name is read, then where in it.
func joinCursor(name int, cursor string) string { return strconv.Itoa(name) + "." + cursor }

func splitCursor(cursor string, names int) (name int, rest string, err error) {
	if cursor == "" {
		return 0, "", nil
	}
	number, rest, ok := strings.Cut(cursor, ".")
	name, err = strconv.Atoi(number)
	if !ok || err != nil || name < 0 || name >= names {
		return 0, "", cluster.ErrBadCursor
	}
	return name, rest, nil
}
