// Package pass goes through many entities, for find, the resolved table and the report on sources. It is tested
// through those.
//
// # What it owns
//
//   - The listing of entities, which reads only as far as a page needs (listing.go), and where recent
//     listings start, for as long as the log leaves that true (starts.go).
//   - Work on each entity, in batches that read ahead and run side by side (pass.go). Results keep the
//     order of the entities, and every batch has ended when a pass returns.
package pass
