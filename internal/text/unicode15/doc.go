// Package unicode15 classifies, folds and normalises text as Unicode 15.0 does, whichever version Go has.
//
// Signatures, the hashes of erased names, the search index and the comparison of values are defined by 15.0.
// Go has later tables, and golang.org/x/text follows it. Nodes that were built with different
// versions must still compute the same bytes, so whatever is hashed, stored or applied from the log uses this package.
// tests/architecture checks that.
//
// The package uses Go's tables, and treats each character that 15.0 lacks as 15.0 did. Such a character has no category,
// script or case, and nothing is composed or reordered across it. Unicode promises that the normal forms of older
// characters never change. It promises less about their categories and cases, so a test compares every code point
// with a digest of what 15.0 says.
//
// These follow Go's tables, since each runs on one node or in one client, and only its result is proposed or shown:
//   - the content defence (guard/defense)
//   - cutting texts into passages, and checking a model's quotations (internal/memory/prose, query/texts)
//   - choosing the lines of a memory's context, suggestions of names, and the filters of lists in query
//   - the importer's parsers and its matching of records
//   - which characters a message or a terminal escapes
//
// The package imports nothing of this module, so that assertion may use it. Its results must never change.
package unicode15
