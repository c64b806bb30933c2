// Package compact holds tables with an element for each claim or question of a node. They take few
// bytes for each, have no pointers for the garbage collector to follow, and know no names.
//
// # Invariants
//
//   - Freeze returns a copy that never changes, and that any number of goroutines may read while the
//     original is written to. The two share their pages until the original changes one, so Freeze
//     takes about a thousandth of the time of a full copy.
//   - The zero value of a table is empty and ready for use.
package compact
