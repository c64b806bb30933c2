package compact

import "slices"

// pageLen leaves room for the generation of a page within a size class of the allocator.
const pageLen = 1023

// List is a growing array.
type List[T any] struct {
	pages []*page[T]
	len   uint32
	// generation rises with every Freeze. A page of an earlier one is shared, and is copied before it changes.
	generation uint64
}

type page[T any] struct {
	generation uint64
	items      [pageLen]T
}

// Len is the number of items.
func (l *List[T]) Len() uint32 { return l.len }

// At returns the item with a number.
func (l *List[T]) At(n uint32) T { return l.pages[n/pageLen].items[n%pageLen] }

// Set replaces the item with a number.
func (l *List[T]) Set(n uint32, item T) {
	p := l.pages[n/pageLen]
	if p.generation != l.generation {
		p = &page[T]{l.generation, p.items}
		l.pages[n/pageLen] = p
	}
	p.items[n%pageLen] = item
}

// Append adds an item, and returns its number.
func (l *List[T]) Append(item T) uint32 {
	n := l.len
	if n%pageLen == 0 {
		l.pages = append(l.pages, &page[T]{generation: l.generation})
	}
	l.len++
	l.Set(n, item)
	return n
}

// Freeze returns a copy, which must only be read.
func (l *List[T]) Freeze() List[T] {
	l.generation++
	return List[T]{pages: slices.Clone(l.pages), len: l.len}
}
