// Package label says what people call a row of a table, whose key or id means nothing to them.
//
// # What it owns
//
//   - Which predicate labels a row: the one that the job has noted on the row's records, or else one
//     that is called name or title (predicate.go).
//   - The label itself, which is the first value of the row's answer on that predicate (label.go).
//   - Which rows a text is the label of, and which rows some claims give their labels to (rows.go).
//   - The labels of rows that were imported without matching (ids.go).
//
// # Invariants
//
//   - A label is not stored anywhere. It is read like any other answer, through the caller's Reader, so it
//     follows editions, decisions and erasures, and a restricted key gets none that it could not ask for.
//   - Only AnyRow reads anything for a subject that is not the key of a matched row. It serves searching, sorting
//     and showing rows, so the label of an id is in no answer or file, and never stands for its row.
//   - A label appears without the warnings of an answer, so a value that is flagged as a prompt injection is none.
//
// The invariants of package query apply too.
package label
