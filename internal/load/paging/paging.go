// Package paging holds the rule for where a page of a list ends: after a number of items,
// or with the item that brings it to MaxBytes, whichever comes first. So a page always has
// space for one item, however large, and a reader who follows the cursors gets to the end.
//
// A page that is full may be shorter than its limit. Whoever returns one must therefore
// say whether more follows, and no reader may conclude that from its length.
//
// It also fills pages by that rule, and makes the cursors that several lists have in common.
package paging

// MaxBytes is the size at which a page ends. A thousand ordinary claims fit into it.
const MaxBytes = 1 << 20

// Budget is the space that is left on one page.
type Budget struct{ items, bytes int }

// NewBudget returns the budget of an empty page of at most limit items.
func NewBudget(limit int) Budget { return Budget{items: limit, bytes: MaxBytes} }

// Add counts an item of a size in bytes.
func (b *Budget) Add(size int) {
	b.items--
	b.bytes -= size
}

// Full reports whether the page takes no more items.
func (b *Budget) Full() bool { return b.items <= 0 || b.bytes <= 0 }

// Items is the most items that the page may still take.
func (b *Budget) Items() int { return b.items }
