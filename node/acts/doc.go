// Package acts puts administrative acts into the replicated log: who did what, and when.
//
// # What it owns
//
//   - Which entries are administrative, and how their acts read (of.go). Every write of a node
//     passes through [Recorder.Write], so no route and no job can leave such an entry unnamed.
//   - The acts that the log cannot take yet, because there is no leader, or the node is stopped or
//     does not serve yet. They wait in a file of the data directory (waiting.go).
//   - What the acts say of the newest backup (backups.go).
//
// # Invariants
//
//   - An entry and its act are one record of the log. The act is
//     stored exactly if the entry is, so what is refused or changes nothing leaves no act.
//   - Recording never fails what is recorded: a backup must be possible without a quorum, and on a
//     full disk. An act that can be kept nowhere is logged as an error, and counted.
//   - An act may be written any number of times, because the log stores one for each id.
//   - An act is written without the names that have been erased, apart from the id of who does it.
//     An erasure reaches those that wait.
//
// # What it must never do
//
// Put a secret, a hash of one, a value or a reason into an act.
package acts
