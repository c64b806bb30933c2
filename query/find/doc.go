// Package find answers reads that do not name one exact question: all answers of a subject (Describe),
// the predicates in use (Directory), the subjects that meet conditions (Find), chains of answers along
// a path of predicates (Follow), and words or vectors (Search).
//
// Find and the table share one Selection (selection.go), which reads conditions (find_clause.go), collects
// their candidates (find_candidates.go) and tests the value that a cell shows. Both test many candidates in a pass. A value that
// can be read in several ways fails a request only if the readings disagree on its row (find_compare.go).
//
// A column may pass through one reference, as advisory.severity does (columns.go, hop.go). It finds its targets as
// Follow does, but takes only the values of a cell, so a row of a table is one row of a join. Its candidates are found
// backwards, from the targets (hop_candidates.go).
//
// A scan or the search index only offers candidates, and the view decides. The invariants of package
// query apply.
//
// Edge cases:
//   - A condition takes the longest predicate in use, even with an operator in its name. A list after = or != also
//     matches that very text.
//   - A different digit is no typing error.
//   - If memory is short, a large question is named as unanswered, and the request succeeds.
package find
