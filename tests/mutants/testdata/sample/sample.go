// Package sample has mutants of every fate, in functions of several forms.
package sample

type list[T any] struct{ items []T }

func (l *list[T]) add(_ string, items ...T) { l.items = append(l.items, items...) }

func sum(limit int) (total int) {
next:
	for limit > 0 {
		total, limit = total+limit, limit-1
		goto next
	}
	return
}

var untested = func(a, b string) bool { return a+b == "" }
