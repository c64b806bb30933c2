// Package search finds questions by words, values and vectors, in an index that each node
// derives from its own store.
//
// # What it owns
//
//   - One document for each question with a visible claim (facts.go, document.go). Package segments
//     stores them (engine.go, snapshot.go).
//   - Supplements to the documents of questions with many claims, so that one more claim does not cost
//     reading them all (supplements.go, extend.go).
//   - The follower that keeps the documents current (follow.go, update.go), and whether it waits until
//     somebody needs it (demand.go). It shares the node's reader of the feed (package tail) and its budget
//     for background work (package pace).
//   - The checks that decide whether an index on disk can be trusted (checkpoint.go), and the completion of
//     one that version 0.10 has written (unit_flags.go).
//   - Text analysis (text.go, scripts.go), matching (words.go) and ranking (rank.go, fuse.go).
//     Scores are summed over posting bitmaps, so that they depend
//     neither on the layout of the segments nor on anything outside an API key's scope.
//   - The ranking of single values (values.go), which reads them from the store and adds
//     nothing to the index.
//   - Which candidates may repeat each other (alike.go).
//   - One-bit codes of vectors (vector_code.go, vector_nearest.go) and embeddings of questions
//     (embed.go), which are all made by one model (embed_model.go). Package embedding fetches them.
//
// # Invariants
//
//   - A document is a function of the store's state. The feed only says which documents to compute again, so
//     replaying it is harmless, and an index that has caught up equals one built from nothing. There are two
//     exceptions, which last until updates have the question read again. A document keeps the terms of visible
//     claims that newer ones have pushed out of it. It also keeps those of claims that have expired, because
//     rewriting it would cost as much as it has values. An erasure drops both, since it rebuilds the whole index.
//   - Embeddings are kept while there is no service, and a first service needs no rebuild.
//   - Every batch carries its checkpoint: after a crash the index continues from the last
//     batch that reached the disk. An index that fails on an event is discarded and built again.
//   - The index yields candidates. Result.Confirm reads each from the caller's view, so a
//     lagging index can miss a hit but cannot show a hidden claim. It reads the older claims of a large
//     question only if its names and its newest claims do not explain the match (confirm_recent.go).
//   - An index from before an erasure is rebuilt. It is searched meanwhile, but its snapshots
//     say that they are outdated, and only their confirmed hits may be shown (erasure.go).
//
// # Edge cases
//
//   - An expired claim is never shown, but its words may affect ranking and totals until the next write on its
//     question, or any erasure.
//
// # What it must never do
//
// Delay a write or readiness, fail the node, choose an answer, or contact anything but the
// embedding service that the operator named or offers.
package search
