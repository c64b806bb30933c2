// Package recovery makes backups of a node's state and log, and does what can be done with
// the data directory of a node that does not run: restore a backup into it, make it a new
// cluster when the majority is lost, read it, back it up. It is part of the server, and no
// API for other programs.
//
// # What it owns
//
//   - Backups: of a state or of the log after the backup before, taken of a running node
//     (OfState, OfLog) or of a stopped one (Backup).
//   - Restore, which makes a new cluster of one node, and Recover, which makes one of what
//     a node has when the others are lost for good. Both are for a command or the node's
//     own first start, and lock the data directory.
//   - Read and BackupState, which hand out what a data directory or a backup holds.
//   - Erasures outside their cluster: restores apply later ones, and Purge applies them
//     within data that was set aside or replaced.
//
// # Invariants
//
//   - A restore checks every byte of the backups before it writes anything, and leaves either
//     the data that was there or the whole restored node. One that was interrupted is
//     recognised (Interrupted), never served, and can be repeated
//     (TestRestoreLooksAtTheDataDirectoryFirst, node.TestARestoreIsRepeated).
//   - After each backup that was applied to its end, the state is the one that the manifest
//     describes (TestRestoreToAPointChecksEachBackupAgainstItsManifest).
//   - A state is continued only by a log of the same history
//     (node.TestAStateIsNotContinuedByAnotherHistory).
//   - The new cluster has a new id, so that nodes of the old one cannot mix with it. The member
//     keeps what it promised when it is recovered, and is a new one when it is restored.
//   - What root makes belongs to the owner of the data directory
//     (node.TestTheDataStaysItsOwners).
//
// # Hazards
//
//   - raft.RecoverCluster takes the snapshot that the new cluster begins with from the state
//     machine, which must have the new name and member by then, and hands over commands
//     only: the renaming in recover.go does the rest (node.TestARecoveredNodeWaitsForNobody).
//   - Two folders can be swapped in one step on Linux only; elsewhere a data directory with
//     data is not replaced.
//
// # What it must never do
//
// Remove data of a node that was not erased: what is replaced is renamed.
// Touch a data directory that is in use.
package recovery
