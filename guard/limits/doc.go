// Package limits determines how much a sender may use. Package auth determines who the sender is
// and what it may do.
//
// Admit checks and charges a request before any of it is read, and Account.FinishCharge finishes the
// charge when the outcome is known (limits.go). The entries of a write also go through AdmitWrite
// once they are verified, and through FinishWriteCharge once the cluster has returned their outcomes
// (write.go).
//
// # What it owns
//
//   - Who can be charged: an agent, an API key or an address (principal.go). The sender pays for
//     its requests, and an agent pays for what its valid signature adds to the cluster. Nobody can
//     therefore use up another's quota by sending claims that are already stored. An API key with a
//     quota of its own, or one that is bound to an agent, pays for all that it sends.
//   - The quota of each principal (quota_meter.go), which depends on its tier of trust (tiers.go).
//   - The circuit breakers, which keep out senders that keep failing (circuit_breaker.go,
//     circuit_breaker_state.go).
//   - Which senders count as the operator's own software (application.go). A breaker never blocks
//     their reads, and counts only their bad signatures and proofs of work.
//   - Which API keys this node is refusing (refused_keys.go).
//   - The proof of work that new agents owe, unless an API key pays for their first claims
//     (proof_of_work.go).
//   - The rate of each API key (rate_limit.go), and when it was last used on any node
//     (last_used.go).
//   - The encoding in which the nodes report all this to each other (shared_encoding.go,
//     quota_meter_shared.go, circuit_breaker_shared.go).
//
// # Invariants
//
//   - Nodes agree on usage and failures after a short delay, through their reports.
//   - Failures count only against the sender.
//   - A write that no node could try to store costs nothing.
//
// # How far a quota can be exceeded
//
// A node grants what remains according to its own count and the reports of the others. It does not
// know what they have granted since their last report, which is 200 ms plus the network delay. With
// n nodes that each grant a principal at most r units a second, and a delay of d seconds, the
// cluster grants at most limit + (n−1) × min(limit, r × d) in a window. With three nodes at 2,000
// assertions a second each, that is at most 8,000 units too many; at 100 assertions a second it is
// 400.
//
// The delay is longer in three cases: while more than about 1,900 principals change in 200 ms (64
// packets); while packets are lost, until the principal's next request or the full exchange every
// 30 s; and in the first moments of an hour, between nodes whose clocks differ. If the nodes cannot
// hear each other at all, each grants the whole limit, so the cluster grants n × limit. Usage that
// a node has not reported is lost with that node. Beyond 100,000 principals, those that used least
// start again from zero.
//
// # Edge cases
//
//   - Of several new signers, the first pays. The sender pays for an entry that was not stored.
//   - Units are refunded if the write fails, but not if its outcome is unknown.
//   - A missing signature counts for the circuit breaker, unless the limits are lenient with the sender.
//
// # What it must never do
//
// Read a clock, serve HTTP, know the index, or take a claim's signature as proof of who sent a
// request.
package limits
