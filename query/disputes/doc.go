// Package disputes keeps the list of the questions on which sources disagree. Its reads are methods of Tracker:
// the list itself, recurring values, the preview of decisions, the counts by verdict and the report on sources.
// All are made of the same answers as a single question.
//
// # The parts of the list
//
//	logPosition    follows the log             ─┐
//	subjectSweep   goes through all subjects    ├─► stale questions ─► disputes and ledger ◄─► listFile
//	erasureSearch  finds what erasures touched ─┘
//
// disputeState holds them under one lock, and chooses the next step. Only a part's own methods change its
// fields, and whatever else they read or change of the list is passed to them.
//
// # What it owns
//
//   - The list of disputes and the counts by verdict, which follow the log (list.go, verdicts.go).
//     The caller keeps them close to the log with Tracker.AdvanceDisputes, in rounds. If the list fails on an event,
//     it logs that and is built again. A question with a single plain claim is counted without reading
//     that (resolve.go). An embedded node builds the list on demand (needs.go).
//   - The ledger, which has the verdict on every question under the positions of its records (ledger.go).
//     By those, an erasure resolves again what it has touched, and the few questions whose records are
//     not all linked (erasure.go). It is built again when most of its links are of expired claims.
//   - The file from which both continue after a restart (cache*.go). It holds no
//     name and no value, so the names of the disputes are read from the index again (cache_names.go).
//   - The last counts by verdict and reports on sources, for reads that cannot wait (background_counts.go). They
//     are counted again in the background until Tracker.StopCounting.
//
// The invariants of package query apply, except that a report, and the counts of a prefix or of the past, take as
// long as their entities need. Those counts are made from a table of package table.
package disputes
