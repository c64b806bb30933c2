// Package prooffile turns a receipt into one HTML file that a person can read and print, and checks
// such files. docs/use/receipts.md describes them.
//
// A proof embeds its receipt, and the rest of the file is a function of that. Verify checks the
// receipt, makes the file again and compares the two, so nothing can be added, hidden or restyled.
//
// Invariants
//   - A proof shows only what the receipt signs. The name of a source counts as signed if its hash
//     is the source_hash of a claim.
//   - It has no script and loads nothing. Users' text is escaped, with invisible characters spelt out.
//   - The output of a released version never changes, or proofs that people have kept would fail.
//     The versions therefore borrow no wording from other packages, and testdata has a golden file of
//     each. Another look is another version beside them, and the rules of a receipt say which one it gets.
//   - Line endings and a byte-order mark do not count, because mail and git change them.
package prooffile
