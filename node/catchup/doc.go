// Package catchup is a leader's record of the followers that are behind. It decides how much of the
// log must be kept for them, and says how their transfers are going.
//
// Raft removes the start of the log after each snapshot, whoever still needs it. A follower whose
// snapshot takes longer to arrive than the log lasts would get one snapshot after another.
//
// # The rule
//
// The log is kept for a follower from the last entry that it has, or that the snapshot on its way
// has. The leader gives up on it, and says why, in three cases:
//
//   - The follower has stopped advancing.
//   - What is kept is larger than both the bound on the log and a snapshot, so a new snapshot is cheaper.
//   - The leader's disk is about to run low.
//
// It also knows which followers raft must not be asked to make the leader (MayHandOver).
//
// # What it must never do
//
// Touch the log or the network. The node reports what happens, and asks before it removes entries.
// The purge after an erasure does not ask.
package catchup
