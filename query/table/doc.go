// Package table answers reads that go through many entities: the resolved table, the list of disputes,
// the preview of decisions, the counts by verdict and the report on sources. All are made of the same
// answers as a single question, and all are methods of Tracker.
//
// # What it owns
//
//   - The list of disputes and the counts by verdict, which follow the log (dispute_list.go, verdicts.go).
//     The caller keeps them close to the log with Tracker.AdvanceDisputes. If the list fails on an event,
//     it logs that and is built again. A question with a single plain claim is counted without reading
//     that (dispute_resolve.go). A private node builds the list on demand (needs.go).
//   - The ledger, which has the verdict on every question under the positions of its records (ledger.go).
//     By those, an erasure resolves again what it has touched, and the few questions whose records are
//     not all linked (dispute_erasure.go).
//   - The file from which both continue after a restart (dispute_cache.go, dispute_file.go). It holds no
//     name and no value, so the names of the disputes are read from the index again (dispute_names.go).
//   - The last counts by verdict and reports on sources, for reads that cannot wait (background_counts.go). They
//     are counted again in the background until Tracker.StopCounting.
//   - The listing of a table's entities, which reads only as far as a page needs (table_listing.go), and
//     where recent listings start, for as long as the log leaves that true (table_starts.go).
//   - The schema of the table, and the one rule that turns an answer into a typed cell (table_types.go).
//   - Passes over many entities, which read ahead for each batch, resolve batches side by side, and keep
//     their order (pass.go).
//
// The invariants of package query apply, except that a table and a report take as long as their
// entities need.
package table
