// Package index is one node's local index of claims, on Pebble.
//
// README.md is a tour for newcomers, and this comment is the contract.
// A voice is one unit of support for a value: a source, or one signer of a source if a read asks
// for agents to be counted separately.
//
// # What it owns
//
//   - The keyspace (keyspace.go). Claims are stored in log order, with one key for each way of
//     finding them: by hash, by question (subject and predicate) and time, by subject or its
//     prefix, by predicate, by agent, by source, by time alone and by parent.
//     The claims of a named text are also found by its name (text_names.go).
//   - The support of the values of every question (support.go and the files that share its prefix).
//     support_rules.go has its rules, and begins with a worked example.
//     A question with a few plain claims has only a list of them (support_inline.go). After 24 to 32
//     claims it gets sums by source class, with and without decay, both for values that exclude each
//     other and for values that can coexist. Every write then updates them, so the cost of the lenses
//     skeptic, consensus and layered depends on the number of distinct values and not on the number
//     of claims.
//     The sums know whether their claims may include guesses (support_guesses.go). Each question
//     records whether its sums have lists or copies (support_lists_copies.go), and the strongest
//     sources are found beside them (support_evidence.go).
//     The same keys lead to the latest claims of a long history (support_history.go, support_summary.go).
//   - What a question is like, without reading a claim (question_sizes.go). Package query chooses from
//     that how to read it.
//   - All other log entries, such as votes, supersessions, aliases, schemas, decisions and API keys.
//     An alias for one predicate has lookups of its own, so it never joins subjects (aliases_values.go).
//     They are stored in log order and found through one space of lookups (entry_lookups.go). A
//     view can therefore show what was known at any committed_at (known_at.go), and the feed is a
//     plain walk (feed.go). Followers of the log read it without decoding the claims (feed_items.go).
//   - The steps of imports, by which editions withdraw claims and imports are undone
//     (import_writes.go). Each team has its own editions of a source (editions.go). Who may take a
//     step, and what it does to a claim, is decided apart from the storage (import_rules.go).
//   - What lets a scan for visible claims skip those that editions have withdrawn (scan_skip.go). On a question or a
//     subject it finds the visible ones from their support (visible_claims.go). From cluster version 10 on, withdrawn
//     claims are marked by their position (withdrawn.go), and a question says which claims its latest publication
//     has hidden (hidden_range.go). Skipping changes no result, only how many claims count as read.
//   - Which claims are imported, so that they do not fade by default (imported_claims.go).
//     What they add to the sums is found when those are read (support_imported.go).
//   - The state of expiry, the removal of the claims that package expiry has chosen, and a mark on each
//     question that has lost some (expiry_writes.go, expiry_reads.go).
//   - The condition of a conditional write, which has no keys of its own (transaction.go).
//   - Administrative acts (acts.go), which the digest and the feed leave out.
//   - The history of signing keys, in memory (key_history.go). Views leave out what it voids, and
//     the sums count each signature for the first key in its chain of rotated keys. A succession or
//     revocation takes effect at once, and leaves a job to count the affected claims again
//     (key_history_recount.go).
//   - What is needed to apply the logs of older cluster versions as their releases did, such as doing
//     a job's work in its own batch before SliceFormat.
//   - Background jobs: work of any size that a record has left. Later entries of the log do it in
//     bounded parts, which are called slices (work.go).
//   - Stages, which hold the records of a load until it is published (stage.go). Slices then store
//     them (stage_publish.go), and views know none of them before the last slice (stage_hidden.go).
//   - Console sessions that were signed out, in one bounded record for each identity (signouts.go).
//   - A mark on each question with several values, from which version 0.2 lists its conflicts
//     (several_values.go).
//   - The number of claims, and a set digest (LtHash) of all records, which does not depend on
//     their order or on the log that they came through (digest.go).
//   - The leaves of a Merkle tree over all records, from cluster version 5 on (tree_writes.go), and
//     the walk that sets each beside its record for a verifier (tree_records.go).
//   - The applied entries at which the raft term changed, which tell two histories apart
//     (raft_terms.go).
//   - Batches (one writer), views (any number of readers), iterators, cursors and checkpoints.
//     All views of a commit share one snapshot, which the writer opens and closes (shared_snapshots.go).
//     Readers do not wait for the writer. Only hints may wait for an update of the cache.
//   - Passes, in which a view keeps its iterators open for a reader of many subjects (pass.go), reads
//     claims ahead (pass_ahead.go), and holds all aliases once it has looked up many (pass_aliases.go).
//   - In-memory summaries of data that has no index of its own in Pebble: the sources of matched
//     records, the aliases that leave a prefix and the predicates of decisions (summaries.go), and the
//     newest claims of large questions that were decided (claims_since.go). No result depends on
//     whether one is kept.
//   - Filters of the stored hashes and questions, at two bytes for each (key_filter.go), and a cache
//     of recently written support. They save the writer most of its reads (batch_reads.go). The
//     hints in the response to a write (own_claims_cache.go) also come from that cache, and on a
//     question with many claims from the keys of its sums (own_claims_walk.go).
//   - A cache of the claims that were read recently, from which each view gets only its own state of a
//     claim (claim_cache.go), and one of the API keys, which lasts until a batch changes a key (api_keys.go).
//   - How flushes and compactions write (table_buffer.go), and how fast they run while requests are
//     served (flush_pace.go, compaction_pace.go).
//
// # Invariants
//
//   - A batch is atomic and includes the position of the applied log entry. After any crash, the
//     index is exactly the state after some log entry.
//   - Whatever stores a record adds a leaf, and no leaf changes. The leaves do not depend on how
//     the log was split into batches.
//   - Once the index is open, every write goes through a Batch. The answers from memory
//     (batch_reads.go, used_kinds.go, claim_cache.go) and the journal of a Rewrite would miss any other
//     write. Nothing that is stored depends on the contents of the filters or the caches.
//   - Pebble's write-ahead log is off, because the raft log serves as one: what a crash takes from
//     the memtable is applied again. Flush makes everything that was applied durable.
//   - The sums equal assertion.Count over the visible claims within a relative error of 1e-9, also
//     where several values count as one. A claim's contribution, confidence × 2^(timestamp /
//     half-life), is rounded to a float64 once, and contributions are added in exact integer
//     arithmetic on their mantissas. Adding and removing commute, so replacing, hiding or showing a
//     claim costs the same as adding one, and a removed claim leaves nothing behind. The time of a
//     read enters only when a sum is evaluated, as the factor 2^(−T / half-life). The sums are
//     rebuilt only after version 0.1 has written to the index (legacy.go).
//   - Only expiry and erasure remove stored content. After an erasure (erase.go) no live key or value holds the
//     content, even in views of the past, and it is never stored again (erase_tombstones.go).
//   - A signing key that nobody owns adds no voice.
//   - Until the cluster version is raised, the previous release can still open the index.
//   - Retracting a source only adds it to a set. Its voices are subtracted from the sums when they
//     are read.
//   - Damage on disk is an error (ErrCorrupt), which is reported once and remembered. It never
//     appears as a missing or wrong record.
//
// # What it must never do
//
// Let a clock influence what is stored, verify a signature, choose an answer, or know raft.
//
// # Costs
//
// `make costs` counts the keys and the allocations of each operation. This command measures the size
// on disk and the time of reads, up to a million claims, and package fsm measures writes:
//
//	go test ./index -run '^$' -bench 'Read$|Tally|View' -million
package index
