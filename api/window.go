package api

import (
	"strconv"

	"github.com/stemedb/stemedb/internal/cluster"
)

// window is one page of a list that each request computes in full. Its cursor is an offset.
type window struct{ offset, limit int }

func (q *query) window() window {
	w := window{limit: q.limit()}
	if q.Has("cursor") {
		offset, err := strconv.ParseUint(q.Get("cursor"), 10, 30)
		if err != nil {
			q.refuse(cluster.ErrBadCursor)
		}
		w.offset = int(offset)
	}
	return w
}

// next returns the cursor of the following page, "" if the list ends with this one.
func (w window) next(total int) string {
	if end := w.offset + w.limit; end < total {
		return strconv.Itoa(end)
	}
	return ""
}

// inWindow returns the page of a list. It is never nil.
func inWindow[T any](w window, all []T) []T {
	return append([]T{}, firstN(all[min(w.offset, len(all)):], w.limit)...)
}

// fillWindow makes the items of the page of a list, and shortens the window if the page is
// full before its end.
func fillWindow[K, T any](w *window, all []K, item func(K) (T, error)) ([]T, error) {
	keys := inWindow(*w, all)
	page, err := fillPage(keys, w.limit, item)
	if len(page) < len(keys) {
		w.limit = len(page)
	}
	return page, err
}

func firstN[T any](all []T, n int) []T { return all[:min(len(all), n)] }
