// Package display writes a value for people. Answers, the terminal, the console, MCP and the importer's reports all use it.
//
// Invariants
//   - A number is written as in JSON, so typing what was printed gives the same number.
//   - A whole number of up to 21 digits keeps them all. Digits are never grouped, because any number may be a code.
//
// Receipts sign the text of an answer, and the importer matches records by these texts, so another form needs a
// new version of the rules. Hashes, proofs and the output for pipes have their own forms.
package display
