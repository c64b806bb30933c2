// Package records shows single records and plain lists of them: a claim with its history and its trace,
// an epoch, subjects and predicates, what waits in quarantine, the trust in agents and their admission,
// the full form of a short hash, and what rests on a source.
//
// Each read is a function that takes a query.Reader, in a file of the same name. A record outside the
// reader's scope is reported as missing. The invariants of package query apply.
package records
