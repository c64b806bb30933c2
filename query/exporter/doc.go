// Package exporter chooses the records of an export from one state of the database, and writes them
// in the format of package export.
//
// # What it owns
//
//   - Which records belong to an export of everything, of some subjects or a predicate, or of what
//     came after a log index (export.go).
//   - The other names of the selected subjects and predicate, and the aliases and epochs that their
//     claims need (names.go).
//   - What the export of a team's prefix may say about other teams (teams.go).
//   - Which claims of the quarantine an export has, and which it counts (hidden.go).
//   - The erasures and removals since an earlier export (removals.go), and the horizons of expiry (expired.go).
//   - The successions and revocations of signing keys (keys.go).
//
// # Invariants
//
//   - The same state and request give the same bytes.
//   - A record follows the records that it is about, unless an earlier export has them.
//   - A file has the first version of the format unless it needs the newest.
//   - Claims are read in pages. An export that fails has no trailer.
//
// # Edge cases
//
//   - A waiting change of stage is exported, because it is in effect. A claim that a rejected one has deprecated is
//     left out.
//
// # What it must never do
//
// Resolve a question, write to the database, or decide who may export.
package exporter
