// Package rows keeps the identity of the rows of a table whose sources share no key. Package match finds
// the records that belong together. This package names them, gives their rows keys that last, and stores
// all that in the cluster with what people have answered.
//
// A job uses it through Matching. A reviewer uses Waiting, Decide and Part, which need neither the job's
// files nor its keyring. Both come to their aliases by one rule (keys.go). Front ends undo imports with Undo.
//
// What the cluster holds, under the names of assertion/rows.go
//   - A record is the subject SOURCE:ID, and an alias of the key of its row. So is a key that a merge has retired.
//   - Each current record has a note, which is a claim with its age and digests of its values. Each doubtful
//     pair is a claim too. They form editions of a source of their own beside each of the job's.
//   - The metadata of a note names the predicate that labels the record's row (label.go). The node reads the label.
//   - The queue of doubtful pairs is bounded (queue.go). A load fills it up again after answers, even if no file has changed.
//   - A person's answer is a decision on the claim of a pair, whether that claim exists or not.
//   - A record that is gone stays an alias of its key. If a record has become something else, what it was gets
//     such an alias too, so that a person can compare the two, and an erasure can find its claims (former.go).
//   - A record without an id is named by a digest of what it is matched by. If that changes, the new digest
//     becomes an alias of the record, so that an erasure blocks the row as it is now (names.go).
//
// Invariants
//   - A key is a digest of the records that its row began with, and of a round that is higher than that of
//     any key in use. So no other row ever gets it, even after an undo. A load that is repeated after its undo
//     gives the keys that it gave before (undo.go, undo_merges.go).
//   - The same files give the same keys on an empty cluster, and loading them again writes nothing.
//   - Answers prevail over matches. They are stored before the aliases that follow from them, and every
//     later load or answer completes what an interruption has left.
//   - A key follows the thing. A record with the values of one whose id has vanished takes its place (ids.go), and
//     when a row splits, the part that has changed least keeps the key (heirs.go). What is less clear becomes a
//     pair that waits until it is answered (key_doubts.go).
//   - A key stays with its code, and never passes unasked to a record with another code and another name (key_codes.go).
//   - A record that has become something else keeps neither its key nor the answers that joined it (lapsed_answers.go).
//   - Values that the job calls equal are compared as one (equal_values.go).
//   - An edition whose ids seem to be renumbered is stopped (renumbered.go).
//   - A row has at most MaxRecords records, and never more names than a node reads.
//   - No note, pair or key holds a value, and each is erased with its records.
//
// A reviewer's work depends on the proposed pairs and on the rows that it concerns, and not on the size of
// the table (lookups.go).
//
// It keeps nothing in local files, and never changes an alias that is none of these.
//
// Edge cases:
//   - When a row splits, its key stays with the part that has changed least. Of parts that have changed alike, the
//     larger one keeps it. If they are unchanged or equally large, that with the oldest record does.
//   - After the answer "different", each other record of the row goes with the one that it resembles most.
//   - A pair is shown with up to three rivals: tied records that reach two thirds of its similarity.
//   - A record whose code changes keeps its key if its name stays. If both change, the key stays behind unless another
//     source has the new code in that row, and a pair waits.
//   - A key without records keeps only its decided cells. No pair waits for a thing that has simply left all sources.
//   - A record that becomes something else leaves its row even after the answer "same". Undoing that load retracts the
//     later answers that would join or split the former thing's row.
//   - The same files give the same keys on an empty cluster, and so does undoing and repeating a load.
//   - An unanswered pair stops waiting if another answer keeps its rows apart, or gives one of them a record of the
//     other's source.
package rows
