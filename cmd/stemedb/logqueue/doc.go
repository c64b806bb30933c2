// Package logqueue stands between a node's log and whatever reads it, so that a reader which is
// slow, stalled or gone cannot hold the node up.
//
// # Invariants
//
//   - Write never waits for the reader, and never fails.
//   - Lines go out in their order. Each is either written or counted as dropped.
//   - The oldest lines are dropped first, because the newest say why a process ends.
//
// # What it must never do
//
// Wait without a limit, or know the format of a line.
package logqueue
