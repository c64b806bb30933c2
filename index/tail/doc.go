// Package tail reads the feed for those that follow the log, such as the search index and the list of
// disputes. Package effects tells them what an entry has changed, and package pace when to work.
//
// # What it owns
//
//   - The Position of a follower, which goes back when a publication has taken effect behind it (position.go).
//   - The Reader of a node, which reads each part of the feed once and keeps it for the followers that
//     have yet to come there (reader.go). Of a claim it reads only the names of its question. A follower
//     that is over 100,000 claims or 1,024 pages behind the first reads the rest again.
//
// # Invariants
//
//   - A follower that reads on from the Position of each Page misses nothing that a view shows. It may
//     be given an item twice.
//   - Each follower has its own Position, so it can be off, start late or be rebuilt. One that is stuck
//     costs a bounded amount of memory, and holds up no other.
//   - No page from before an erasure is given out with a view from after it.
//
// # What it must never do
//
// Start a goroutine, keep a view, or serve two histories. A node whose history is replaced starts its process anew.
package tail
