// Package index is one node's local index of claims, on Pebble.
//
// # What it owns
//
//   - The keyspace (keyspace.go): claims in log order, and for each way of looking
//     them up one key a claim: by hash; by question (subject, predicate) and
//     time; by subject, and so by subject prefix; by predicate; by agent; by
//     source; by time alone; by parent.
//   - The support of the values of every question (support.go): sums by source class,
//     with decay and without, for values that exclude each other and for those that do
//     not, kept current with each write, so that the skeptic, consensus and layered cost
//     as much as there are distinct values, not claims.
//   - Everything else of the log, in log order: votes, epochs,
//     supersessions, sources, aliases, labels and the rest, found through one
//     space of lookups (entry_lookups.go). So a view can show what was known at any
//     committed_at (entry_reads.go, known_at_rewind.go), and the feed is a walk.
//   - The console sessions that were signed out, in one bounded record for each identity (signouts.go).
//   - The list of contested questions, a hint that each node keeps for itself.
//   - The running count, and a set digest (LtHash) of all records that does not
//     depend on the order or the log they came through.
//   - Where the terms of the log's entries changed, as far as it was applied: by them
//     two histories are told apart.
//   - Batches (one writer), views (any number of readers), iterators, cursors,
//     checkpoints. Readers do not wait for an open batch, only hints for an update of the cache.
//   - What spares the writer most of its reads (batch_reads.go): a filter of the stored
//     hashes, at two bytes a claim, and a cache of recently written support. Conflict scores
//     (support_weights.go) and the hints in the answer to a write (own_claims_cache.go) come from that cache too.
//   - How flushes and compactions write (table_buffer.go), and how fast they run beside
//     requests (flush_pace.go, compaction_pace.go).
//
// # Invariants
//
//   - A batch is all or nothing, and the applied log entry is in the same
//     batch: after any crash the index is exactly that of some log entry.
//   - Once the index is open, every write goes through a Batch: what is answered from memory
//     (batch_reads.go, used_kinds.go) and the journal of a Rewrite would miss any other. Nothing
//     that is stored depends on what the filter and the cache hold.
//   - The write-ahead log is off. The raft log is one, and what a crash takes
//     from the memtable is applied again from there. Flush makes everything
//     applied durable.
//   - The sums equal assertion.Count over the visible claims, within 1e-9 relative,
//     also where values count as one. Sums are not floating-point sums: a claim's contribution,
//     confidence × 2^(timestamp / half-life), is a float64 once, and the sum of
//     contributions is exact integer arithmetic on their mantissas. Adding and
//     removing commute, so a replaced, hidden or shown claim costs the same as a
//     new one, and a removed claim leaves nothing behind. They are made anew only
//     after an earlier version wrote to the index (legacy_recount.go). The time of the read comes in only when a sum is evaluated:
//     × 2^(−T / half-life).
//   - Only an erasure changes what is stored (erase.go). No live key or value holds the
//     content afterwards, for views of the past too, and it is never stored again (erase_tombstones.go).
//   - Keys that nobody owns are nobody's voice.
//   - A node can go back to a version that writes command format 2: until the format is
//     raised, what such a version reads is kept too (legacy.go).
//   - A retraction of a source changes nothing but a set: its voices are taken out
//     of the aggregates as they are read.
//   - Damage on disk is an error (ErrCorrupt), told once and remembered, and
//     never a missing or wrong record.
//
// # What it must never do
//
// Let a clock decide what is stored, verify a signature, decide an answer, or know raft.
//
// # Sizes and costs
//
// Measured by
//
//	go test ./index -run xxx -bench 'Read$|Tally|View' -million
//
// on 2 cores (AMD EPYC), with one signer a claim, small values and 128 MiB of
// cache. The figures of reads at a million claims include reading blocks that the
// cache does not hold. Package fsm has the cost of writes.
//
//	disk for each claim, compacted, at 10 k / 100 k / 1 M   319 / 383 / 267 B
//	Get by hash, random, at 10 k / 100 k / 1 M     4.6 / 5.4 / 8.2 µs
//	first page of 100 claims of a subject          0.23 / 0.24 / 0.24 ms
//	Tally of one question with 100 k / 1 M claims  16 / 25 µs
//	opening a view                                 0.6 µs
//
// By `make bench-reads`, a view, the tally and the lens, both in one run: skeptic,
// consensus and layered take 15, 14 and 26 µs on a question with 1 k claims and
// 1.10, 1.11 and 1.06 times that with 1 M.
package index
