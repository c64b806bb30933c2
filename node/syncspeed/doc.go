// Package syncspeed compares how long the voters' disks take to sync, and decides when a leader with
// a slow disk hands over. It is part of the server and not an API for other programs.
//
// # What it owns
//
//   - Meter, which turns a node's appends to the log and probes of the disk into one typical time.
//   - Judge, which remembers what the other voters have reported, and applies the rule: a leader
//     hands over to a voter if its own syncs have taken at least 100 ms, and five times as long as
//     that voter's, for 15 s without a break. It also knows the round trips of the reports, since
//     elections and handovers must allow for both disks and links.
//
// # Invariants
//
//   - A short stall never causes a handover. A sync is forgotten sooner than the rule's patience ends.
//   - Differences between batches cannot make a follower look faster than it is. It appends the
//     leader's entries in the same or larger batches, and the probes are the same on every node.
//   - A voter that has not reported lately, or reports no time, is never a successor.
//   - There is at most one such handover in five minutes in a cluster. Every voter repeats the age of
//     the last one that it knows of, so that this survives restarts and needs no equal clocks.
//   - A leader stays if the election of its successor would need the vote of a disk so slow that it
//     might not end.
//
// # What it must never do
//
// Read a clock, or know raft. Package node supplies the times, and hands the leadership over.
package syncspeed
