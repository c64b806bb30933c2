// Package importer signs the claims of a table and sends them to a cluster. Package mapping makes those
// claims, and package exports imports records that are signed already.
//
// Run signs and sends the claims of a plan. Remote does the same for keys that are kept in a browser.
//
// An import is recorded in signed steps (record.go), by which Undo reverses it. With a Snapshot it
// is an edition of its sources: only what differs is stored, and what is gone is withdrawn at the end.
// An edition and an undo are staged, and count all at once when they are published (Transaction).
//
// Invariants
//   - Nothing is sent before the whole input has been read without ambiguity.
//   - An edition is compared in bounded memory (edition_sort.go), and not at all while everything that its
//     last comparison rested on is the same (edition_memo.go). The first edition of a source is usually
//     not read for that (edition_first.go), and comes out as if it had been.
//   - With Input.Recall, a file is not read at all while its content, its mapping, the descriptions of its
//     predicates and its source's claims are those of its last comparison (plan_memo.go).
//   - A file and a mapping always give the same claims, so importing again adds nothing.
//   - Claims with the same question and time reach the log in the order of their rows, also
//     under aliases. Only batches that have no such claims in common overlap (order.go), and
//     no batch is begun after an earlier one has failed.
//   - Of the rows with the same question, source and time, the last one therefore counts, unless
//     only an alias joins them. The report names them if their values differ, and Mapping.RowsAsList makes them a list.
//   - Once a quota has refused a claim, its signer's later ones are refused too, so that importing
//     again stores them in their order.
//   - A plan refuses all that a node would refuse for the claim alone, such as a future time.
//   - An edition leaves each cell with all rows of the file and no others, the last as the newest, so
//     a later description finds nothing to bring back (edition_cell.go). Only a fact that changes keeps more.
//   - With Input.Basis, descriptions and the last edition decide how the columns are read.
//   - The values of a list in one cell are marked as a list, so they all count. They are a set, and the
//     report says if that loses their order or repeats (sets.go), unless the column is read as one ordered value.
//   - A bad cell or row is refused, and the import goes on. A fault of the file, the
//     keyring or the cluster stops the import.
//   - An edition sends nothing that was erased or rejected, or that waits for a review (edition_blocks.go).
//   - An import vouches for its file unless told not to; the node decides whether it may.
//   - An import that a quota is sure to stop sends nothing (ErrQuota).
//   - An import is resumable: a state file records how many rows were answered without
//     a gap, with their hash. Rows are skipped only if they still have that hash.
//
// It never makes up a part of a claim that neither the row nor the mapping gives.
package importer
