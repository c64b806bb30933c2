// Package recovery makes backups of a node's state and log, and works on the data directory of a
// stopped node. It can read the directory, back it up, restore a backup into it, or turn it into a
// new cluster after the majority was lost. It is part of the server and not an API for other
// programs.
//
// # What it owns
//
//   - Backups of the state, or of the log since the previous backup, from a running node (OfState,
//     OfLog) or a stopped one (Backup).
//   - Restore, which makes a new cluster of one node from a backup, and Recover, which makes one
//     from a node's own data when the others are lost for good. A command or the node's first start
//     calls them, and both lock the data directory.
//   - SetAside, which makes room for a restore and keeps the node from founding a cluster meanwhile.
//     It renames our folders as they are, with any foreign files inside them. A log on a disk of its own
//     is copied and then removed, so that the disk is free for the next log.
//   - Replacing a log that is damaged or lost, as part of Recover or at a start (ReplaceLog). The
//     old log is kept, and the next start finishes an interrupted replacement
//     (node.TestANodeWithoutPeersRecoversInPlace).
//   - Read and BackupState, which open the contents of a data directory or a backup.
//   - Erasures outside a running cluster. A restore applies its cluster's erasures that are later than its
//     backup, and stops at those of others (erasure_search.go), unless both are copies for staging
//     (staging_copy.go). Purge applies erasures to data that was set aside or
//     replaced. Both also search for the claims that had expired before an erasure (TestARestoreErasesWhatHadExpired).
//   - The later revocations and successions of signing keys, which a restore takes from the other
//     backups and the former data of the same cluster (TestARestoreAppliesLaterKeyChanges).
//   - The later changes of API keys, from the same places. A restore applies what takes access away, and adds no key
//     and no right (TestLaterChangesOfAPIKeysOnlyShutOut). It stops where a thief may be behind them
//     (TestARestoreStopsAtChangesThatMayBeAThiefs).
//
// # Invariants
//
//   - A restore checks every byte of the backups before it writes anything, and leaves either the
//     previous data or the complete restored node. An interrupted restore is recognised
//     (Interrupted), is never served, and can be repeated (TestRestoreLooksAtTheDataDirectoryFirst,
//     node.TestARestoreIsRepeated).
//   - Old data is set aside only once its replacement is built, and either command finishes an
//     interrupted move (TestEitherCommandFinishesAnInterruptedMove). A move that is refused is undone
//     (TestDataThatCannotBeSetAsideStaysAsItWas).
//   - After each backup that was applied to its end, the state is the one that the manifest
//     describes (TestRestoreToAPointChecksEachBackupAgainstItsManifest).
//   - A restore to a time leaves out no command whose own time is earlier, and takes none whose time is later. Where
//     a wrong clock rules that out, it is refused (restore_time.go).
//   - A state is continued only by a log of the same history
//     (node.TestAStateIsNotContinuedByAnotherHistory).
//   - The new cluster has a new id, so that nodes of the old one cannot mix with it. A recovered
//     member keeps its promises, while a restored node is a new member.
//   - A new cluster reuses no log index. The skipped range comes before whatever is added to the state (skip_indexes.go,
//     TestEachLineOfRestoresKeepsItsErasuresAndItsIndexes).
//   - A new cluster has paused expiry, whether it was restored or recovered.
//   - Files that root creates belong to the owner of the data directory
//     (node.TestTheDataStaysItsOwners).
//
// # Hazards
//
//   - raft.RecoverCluster takes the first snapshot of the new cluster from the state machine, which
//     must have the new name and member by then, but it hands over only commands. The type renamingFSM
//     in lost_quorum.go does the rest (node.TestARecoveredNodeWaitsForNobody).
//   - A data directory may be a mount point, which cannot be renamed and whose parent is on another
//     disk. So a restore works only inside it.
//
// # Edge cases
//
//   - Even with a slow clock, a restored log continues above every index in the folder's backups and the old data.
//   - A restored cluster has a new id, so the changes of keys in its backups do not apply to a backup from before that
//     restore. The changes of API keys in its old data do.
//   - Unless a log store is named, a restore or recovery over old data keeps the former one.
//
// # What it must never do
//
// Remove data that was not erased: whatever is replaced is renamed, and only the purge of an embedded
// node discards damaged files. Touch a data directory that is in use.
package recovery
