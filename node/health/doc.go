// Package health holds the rules by which a node counts as up to date, and a member as healthy.
//
// Health goes by one measure of lag: the age of the newest read index that a node has obtained and
// applied. A Meter keeps it. It needs no writes, and it grows on a node that is cut off just as
// on one that cannot keep up. It bounds how old the node's data may be, so it also grows from one
// probe to the next. The metrics show the delay of the probes instead, which is about 0 on a healthy node.
//
// A Roster keeps what a node knows of the other members: who answers Raft's messages, and what
// each reports of itself. Member.Problem and Judge turn that into the verdict on the cluster.
// Reach adds what heartbeats do not show, which is whether the voters can open new connections to each other.
// Links tells a fault of those that lasts from one that passes.
//
// # Invariants
//
//   - Every age is a difference between two readings of one monotonic clock. Nodes tell each other
//     ages and never times, so their clocks need not agree.
//   - A read index is dated by when it was asked for. Everything that was committed before that
//     moment is at or below it.
//
// # Edge cases
//
//   - A fault of gossip alone never counts as a lost quorum, and the only voter of a cluster is never behind.
//   - A link that has become slow is noticed only when there is something to send over it.
//
// # What it must never do
//
// Wait, start a goroutine or talk to another node. Package node brings the facts.
package health
