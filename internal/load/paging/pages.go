package paging

import (
	"encoding/json"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Fill makes the items of one page from the first keys, until the page is full. The
// result is never nil. If it is shorter than keys, the caller must return a cursor.
func Fill[K, T any](keys []K, limit int, item func(K) (T, error)) ([]T, error) {
	page, budget := make([]T, 0, min(len(keys), limit)), NewBudget(limit)
	for _, key := range keys {
		if budget.Full() {
			break
		}
		made, err := item(key)
		if err != nil {
			return nil, err
		}
		page = append(page, made)
		budget.Add(JSONSize(&page[len(page)-1]))
	}
	return page, nil
}

// Present returns the items that are not nil. The result is never nil.
func Present[T any](items []*T) []T {
	out := make([]T, 0, len(items))
	for _, item := range items {
		if item != nil {
			out = append(out, *item)
		}
	}
	return out
}

// JSONSize is the size of an item in an answer. Claims have a cheaper measure, their Size.
func JSONSize(item any) int {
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

// Next returns the cursor of the following page, "" if the list ends with this one.
func (w Window) Next(total int) string {
	if end := w.Offset + w.Limit; end < total {
		return strconv.Itoa(end)
	}
	return ""
}

// InWindow returns the page of a list. It is never nil.
func InWindow[T any](w Window, all []T) []T {
	return append([]T{}, First(all[min(w.Offset, len(all)):], w.Limit)...)
}

// FillWindow makes the items of the page of a list, and shortens the window if the page is
// full before its end.
func FillWindow[K, T any](w *Window, all []K, item func(K) (T, error)) ([]T, error) {
	keys := InWindow(*w, all)
	page, err := Fill(keys, w.Limit, item)
	if len(page) < len(keys) {
		w.Limit = len(page)
	}
	return page, err
}

func First[T any](all []T, n int) []T { return all[:min(len(all), n)] }

// A cursor over several names says which name is read, then where in it.
func JoinCursor(name int, cursor string) string { return strconv.Itoa(name) + "." + cursor }

func SplitCursor(cursor string, names int) (name int, rest string, err error) {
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

// Keep returns the first most items that pass a test.
func Keep[T any](items []T, most int, test func(T) (bool, error)) (kept []T, err error) {
	for _, item := range items {
		if len(kept) == most {
			break
		}
		ok, err := test(item)
		if err != nil {
			return nil, err
		}
		if ok {
			kept = append(kept, item)
		}
	}
	return kept, nil
}
