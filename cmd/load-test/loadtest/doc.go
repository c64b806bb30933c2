// Package loadtest puts a cluster under a known load, measures it, and checks
// that nothing which the cluster has acknowledged is lost. cmd/load-test is its
// command line.
//
// # What it owns
//
// The load (open and closed loops), the claims that are sent, the recording of
// latencies, the scenarios with their targets, and the report in its four forms:
// a table, Markdown, JSON and an HTML page.
//
// # How it measures
//
//   - A closed loop (a rate of 0) keeps a fixed number of requests under way and
//     measures what the cluster can do. An open loop sends on a schedule. Requests that
//     it could not send within 10 s of the end are reported as unsent.
//   - Requests go to all nodes in turn through the Go SDK, whose retries are part of
//     the latency. Percentiles cover successful requests and are exact to three digits.
//   - In rounds and in the scenario sustained, single claims and reads first try a lean connection
//     (lean.go), which takes less processor time from nodes on the same machine. It sends the SDK's
//     requests, and receives the answers to reads without decoding them. If the node is unreachable or
//     turns a request away, the SDK repeats it, and the latency covers both.
//   - Claims are new in each run: 1,000 subjects, with 20 claims of 5 different texts
//     for each question. Up to 100,000 are signed, and any proofs of work are made,
//     before the clock starts. The writers of the scenario sustained have also connected by then.
//   - Reads alternate between a claim by its hash, the skeptic's answer to a question,
//     and ten claims on a subject. Each is about a claim that is chosen at random.
//   - With Options.Rounds, the scenario concurrent repeats its three phases, and each latency is
//     the median of those of the rounds. The scenario contention always runs in rounds.
//     The lone reader of the first reads as often as each of the many, so it mostly meets a CPU
//     that sleeps. That of the second reads as often as all of them, one request at a time, so
//     that only the number of readers differs. In rounds the tester keeps out of the
//     way. Before each phase it signs, waits until the nodes have caught up, and opens its
//     connections. During it, it sends punctually, collects no garbage, and uses no more
//     processors than the rates need.
//   - Memory is flat if the median resident size in the last quarter of a run is at most
//     15 % or 64 MiB, whichever is more, above that in the second quarter. New nodes fill
//     their caches for half an hour or more, so runs of less than 55 minutes tolerate
//     growth of up to 1 GiB. If memory cannot be read, the target is missed.
//
// # Invariants
//
//   - In an open loop a latency counts from when the operation was due by the
//     schedule, not from when it was sent: a server that stalls cannot hide the
//     requests that would have been sent meanwhile (coordinated omission).
//     Operations that were due and never sent count too, with the time for which
//     they have waited.
//   - Every acknowledged claim is read back and compared after the load. What
//     that takes is one bit for each claim, since a claim's content follows from
//     its number.
//   - A claim that is lost fails the run whatever its latencies.
//   - All forms of the report are made of the same Report.
//   - Only nodes that this package has started are ever killed.
//
// # What it must never do
//
// Leave out of a measurement what was slow, or judge what was not measured as
// if the target were met.
package loadtest
