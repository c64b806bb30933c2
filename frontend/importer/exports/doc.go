// Package exports imports an export, whose records are signed already, into a cluster (Signed).
//
// Invariants
//   - Nothing is sent before the whole file has been verified.
//   - The claims of an export are sent one request after the other. Its other records overlap
//     only with those of their kind that are about something else (laneOf).
//   - A record that the cluster refuses is counted, and the import goes on.
//   - An import is resumable: a state file records how many lines were answered without a gap.
//
// It never signs or changes a record.
package exports
