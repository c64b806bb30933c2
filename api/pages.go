package api

import (
	"encoding/json"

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
