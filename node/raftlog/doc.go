// Package raftlog stores a node's raft log on disk: its entries, and the term and vote of
// its member. It is part of the server, and not an API for other programs.
//
// Open returns a Store of one of two kinds: Bolt, a single bbolt file (raft.db,
// hashicorp/raft-boltdb), or WAL, a folder of segments (raft-wal, hashicorp/raft-wal).
// New logs are Bolt logs unless the options or a place say otherwise.
// Compact and Convert work on the log of a stopped node, Purge and Shrink on one that is in use.
//
// # What it owns
//
//   - The files of the log in a data directory (Files), and the keys of its stable store
//     (KeyTerm and so on).
//   - The place of a log on a disk of its own, which is a link or a mount point under its name (place.go),
//     the record of whose it is (owner.go), and moving a log out of a data directory and into one (move.go).
//   - Committed, the record of how far the log is committed, which raft does not store.
//   - The detection of damage: a read returns what was written, or ErrDamaged. The node
//     decides what to do then, with the help of Past, RepairVote and CopyTo.
//   - Telling a Holder which files are open, so that the node notices their loss.
//   - Cheap syncs: on Linux, appends to a WAL log use fdatasync, on space that was filled with
//     zeros beforehand (walfill.go).
//   - The sizes of entries, from which Within derives when a snapshot is due.
//   - The metrics stemedb_log_store_….
//
// # Invariants
//
//   - When an append returns, its entries are on disk, and survive a kill at any moment
//     (TestAKilledProcessHasWhatItAcknowledged) and a power cut
//     (TestAPowerCutKeepsEveryAcknowledgedAppend, TestAnySectorsOfAnAppendMayReachTheZeros).
//   - A failed write can be repeated, and leaves no trace
//     (TestALogIsThatOfAPlainListWhateverTheDiskRefuses).
//   - A damaged vote is never taken for another vote in its term
//     (TestADamagedVoteIsNeverAnotherOne).
//   - An interrupted compaction or conversion leaves a complete log
//     (TestCompactionThatFailsLeavesTheLog, TestAConversionIsEndedByTheNext).
//   - A purge loses no append and no vote, and leaves no byte of what it removes
//     (TestPurgeDuringAppends, TestInterruptedPurgeLeavesTheLog).
//   - A place stays, and keeps nothing of a log that was purged, compacted, converted or moved
//     (TestALogInAPlaceIsRewrittenThere, TestALogMovesOutOfItsPlaceAndAnotherIn).
//   - A copy of a data directory never passes for the owner of a linked log (TestWhoOwnsALinkedLog).
//
// # Hazards of both libraries
//
//   - Neither notices that an entry is not the one that was written, so each entry has a
//     checksum (TestAnOpenLogReturnsNoDamage).
//   - Damaged files can crash the process: the pages of bbolt are checked before it opens
//     them, and a panic becomes ErrDamaged (node.TestADamagedLogIsNeverAShortOne).
//   - They encode the numbers of the stable store differently, so a conversion has to know
//     every key (TestALogIsConvertedThereAndBack).
//
// # Hazards of raft-boltdb
//
//   - The file never shrinks by itself, so it is replaced by a copy (TestAMostlyEmptyLogShrinksIfItsCopyFits).
//   - Appends wait while old entries are removed, and bbolt reads each of them, so these go in steps
//     (TestOldEntriesGoInStepsAndNewOnesAtOnce). The steps are small and have pauses between them, as far as
//     the load allows (removal.go, TestARemovalKeepsUpWithAnyLoad).
//   - It panics when a write meets a damaged page, and cannot remove that page. DropDamaged copies the
//     entries after it (TestABadBlockAmongCoveredEntriesCostsNoLaterOne).
//   - It accepts entries after a gap, after which raft can send the same snapshot for ever
//     (hashicorp/raft issue 697); see Store.IsMonotonic.
//
// # Hazards of raft-wal
//
//   - After a failed change of segments it refuses every append, until it is opened again
//     (TestALogIsThatOfAPlainListWhateverTheDiskRefuses).
//   - A segment that it could not create completely blocks the next attempt
//     (TestAFileInTheWayOfASegmentIsNoTroubleForLong), and it needs space for a whole segment
//     (TestTooLittleSpaceForASegmentIsNoTrouble).
//   - It does not sync the name of a segment if the first attempt fails
//     (TestTheNameOfASegmentIsSynced).
//   - After a crash while a segment was sealed it refuses every append
//     (TestAPartOfTheLastAppendCostsNothingElse).
//   - Appends wait while it removes segments, so their blocks are freed afterwards
//     (TestSegmentsAreFreedAfterAppendsGoOn).
//   - Without its list of segments it deletes them (TestSegmentsWithoutTheirListAreDamage).
//   - It calls a log corrupt if a foreign file in its folder ends in .wal
//     (TestForeignFilesStayBesideALog).
//   - It takes damage in the last segment for the end of the log; see Past. That end can
//     lie before the first entry (TestDamageAmongRemovedEntriesLeavesAnEmptyLog).
//
// # What it must never do
//
// Know the node, or decide what happens to lost entries.
package raftlog
