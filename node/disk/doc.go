// Package disk watches the disk of a node: whether it completes writes, and how much space is free.
// It is part of the server and not an API for other programs.
//
// # What it owns
//
//   - The detection of trouble, which is a write that takes longer than Config.Timeout or that the
//     file system refuses. Watch.Err returns the trouble, work under Watch.Guard ends with it, and
//     Config.OnTrouble notifies the node.
//   - Probes, which are small writes of its own. They show when trouble begins and ends even if
//     nothing else writes. With Config.Quiet they only show when it ends.
//   - The repetition of refused writes. Watch.Run returns when the write has succeeded or Stop was
//     called.
//   - Files, which notices that the data directory was emptied, moved or replaced under the node, and
//     a file system for Pebble that then leaves the replacement alone.
//   - Freer, which keeps the removal of many large files from holding up the disk.
//
// # Invariants
//
//   - Lost files are trouble until the process ends, and no probe is written after that
//     (TestLostFilesAreTroubleForGood).
//   - Trouble ends only when no write hangs or is refused, and a probe that began after the trouble
//     was last seen has succeeded (TestAProbeThatFailsOrHangsIsTrouble).
//   - Reasons name no path, because clients read them (TestTheFailureOfAProbeNamesNoPath).
//   - Only the package's own goroutines, Run, Confirm, Wait, FreeNow, a Freer and the looks of Files
//     ever wait for the disk.
//
// # Hazards
//
//   - hashicorp/raft panics if it cannot save its term, and forgets where its log ends if an append
//     fails. A full disk must therefore look like a slow disk to it, so every write to the raft log
//     goes through Run (node.TestRaftNeverMeetsAStableStoreThatFails).
//   - Raft's heartbeats do not touch the disk, so raft does not replace a leader whose disk hangs
//     (hashicorp/raft issue 503). The node cuts itself off when it is notified of trouble
//     (node.TestALeaderWhoseDiskHangsOrFailsIsSucceeded).
//   - bbolt reports some error numbers only as text, so any error that Config.ByProgram does not
//     recognise counts as the disk's (TestAnErrorWhoseNumberBboltHidesIsRepeated).
//
// # What it must never do
//
// Know the node or raft. How to react to trouble is up to package node.
package disk
