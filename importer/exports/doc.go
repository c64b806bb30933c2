// Package exports imports an export, whose records are signed already, into a cluster (Signed).
//
// It reads the file once, to verify it and to note what must be sent out of the file's order
// (contents.go). Meanwhile it keeps the decoded records in a temporary file (spool.go), from which it
// then sends the claims (claims.go), the decisions (decisions.go) and everything else (records.go).
//
// Invariants
//   - Nothing is sent before the whole file has been verified, and its erasures and removals are confirmed (removals.go).
//   - The cluster learns of every erasure in the file's database, or the import fails (catch_up.go). For that it
//     records the log index of each file (imported_index.go), and a digest of a selection's claims (selection.go).
//   - A claim that waits for a review is stored in quarantine, or not at all.
//   - A cluster's own export replaces nothing that has changed since (newer.go).
//   - Another database's export changes no reading and no newer decision, unless the cluster follows it (foreign.go).
//     The schemas that it changes are stored before its claims.
//   - Claims and decisions reach the cluster's log in the order of the original log. The node checks
//     the histories of decisions, and chooses their log entries.
//   - An edition reaches it before the claims of its source that came later (editions.go).
//   - Other records are sent concurrently only with those of their kind that are about something else.
//   - A record that the cluster refuses is counted, and the import goes on.
//   - An import is resumable: a state file records how many lines were answered without a gap.
//
// It never signs a record, or changes a signed one.
//
// Edge cases:
//   - A mirror with its own decisions on a question gets only the file's last one, which may lose its challenge.
//   - Without authentication, an administrator's change to the stage of another agent's claim takes effect, but stays
//     hidden until it is approved.
package exports
