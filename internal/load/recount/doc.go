// Package recount keeps the last results of counts that take long, and repeats them in the
// background, so that a reader can have figures at once and be told how old they are.
//
// # Invariants
//
//   - A count runs only because a reader has asked for it, and at most once at a time for one key.
//   - A result says whether it is of the reader's state. An older one is never passed off as current.
//   - The running counts, the kept results and their total size are bounded.
//   - Nothing that was counted on one basis is returned on another.
//
// # What it must never do
//
// Know what is counted, or change a result: readers share them.
package recount
