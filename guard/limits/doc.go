// Package limits decides how much a sender may use. Who it is and what it may do
// is decided by package auth.
//
// A request is held to the limits by Admit before anything of it is read, and
// Settle ends that when its outcome is known (limits.go). What it writes goes through
// AdmitWrite once it is verified, and through SettleWrite once the cluster has decided
// on it (write.go).
//
// # What it owns
//
//   - Who may be charged: an agent, a key or an address (principal.go). The sender
//     pays for what it asks; an agent for what its valid signature adds to the
//     cluster. So nobody uses up another's quota by sending what is stored already.
//   - The quota of each principal (quota_meter.go), which depends on its tier of trust
//     (tiers.go).
//   - The circuit breakers that keep out who keeps failing (breaker.go), and what
//     their state follows from (breaker_state.go).
//   - The proof of work that new agents owe (proof_of_work.go), unless an API key pays for
//     their first claims.
//   - The rate of each API key (rate_limit.go), and when it was last used on whatever
//     node (last_used.go).
//   - The form in which the nodes report these to each other (shared_encoding.go,
//     quota_meter_shared.go, breaker_shared.go).
//
// # Invariants
//
//   - Nodes agree on usage and failures a moment later, by what they report.
//   - Failures count against the sender alone.
//   - What no node could try to store costs nothing.
//
// # How far a quota can be exceeded
//
// A node grants what remains by its own count and the reports of the others. What
// they granted since the last one (200 ms, plus the way) it does not know.
// With n nodes, each granting a principal at most r units a second, and a delay
// of d seconds, the cluster grants at most limit + (n−1) × min(limit, r × d) in a
// window; with three nodes at 2,000 assertions a second each that is at most
// 8,000 units over, at 100 assertions a second 400. d is longer while more than
// some 1,900 principals change per 200 ms (64 packets), while packets get lost
// (until the principal's next request, or the exchange of everything, every 30 s)
// and in the first moments of an hour between nodes whose clocks differ; where
// nodes do not hear each other at all, d has no bound and each grants the whole
// limit: n × limit. A window's usage on a node is lost with it as far as it was
// not reported, and beyond 100,000 principals those who used least begin anew.
//
// # What it must never do
//
// Read a clock, serve HTTP, know the index, or take a claim's signature for proof
// of who sends a request.
package limits
