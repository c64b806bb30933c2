// Package identity records which node and member a data directory belongs to. It is part of the
// server and not an API for other programs.
//
// # What it owns
//
//   - The identity of the node (File): its permanent name, its cluster, and the facts about itself
//     that must survive the loss of the log and the state.
//   - Member ids, of the form "name~random". A member's votes and acknowledged entries are in its
//     log, so each log has an id of its own, and a node that returns with an empty disk is a new
//     member with the same name. A log from before these ids existed uses the name as its id.
//     People see only names.
//   - Setting aside data that a node cannot continue with (File.SetAside). Such data may be the
//     last copy of something, so it is never removed. The folder is a complete data directory,
//     which works with every command for a stopped node.
//
// # Invariants
//
//   - After a crash the file holds either the old identity or the new one.
//   - If a move of data is interrupted, the next Open finishes it before the identity is used
//     (TestAnInterruptedMoveIsFinished, TestAMoveThatFailsIsNotForgotten).
//   - A damaged identity file loses only the facts that are stored nowhere else
//     (node.TestDamagedSmallFilesCostNothing).
//
// # What it must never do
//
// Open the log or the state, or remove data.
package identity
