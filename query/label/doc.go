// Package label says what people call a row of matched records, whose key means nothing to them.
//
// # What it owns
//
//   - Which predicate labels a row: the one that the job has noted on the row's records, or else one
//     that is called name or title (predicate.go).
//   - The label itself, which is the first value of the row's answer on that predicate (label.go).
//   - Which rows a text is the label of, and which rows some claims give their labels to (rows.go).
//
// # Invariants
//
//   - A label is not stored anywhere. It is read like any other answer, through the caller's Reader, so it
//     follows editions, decisions and erasures, and a restricted key gets none that it could not ask for.
//   - Nothing is read for a subject that is not the key of a row.
//   - A label appears without the warnings of an answer, so a value that is flagged as a prompt injection is none.
//
// The invariants of package query apply too.
package label
