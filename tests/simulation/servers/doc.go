// Package servers runs whole servers and their clients in simulated time (package sim), breaks them in
// random ways, and checks the guarantees. `make simulate-servers` runs it, through a test in cmd/stemedb.
//
// # A seed
//
// A seed gives a plan (plan.go): the number of nodes, their settings, the faults, and the actions that clients
// choose from. Every fifth seed has five nodes, and every fourth has no UDP and rolls a disk back.
// Half of the seeds let replaced claims expire.
//
// In its run (simulate.go), two users work through the Go SDK and the commands of stemectl while faults
// follow each other (faults*.go). One node then rebuilds its derived files, and all are compared.
// Users work on two kinds of data. On their own subjects they know the right answers (actions_own.go). On
// shared subjects they get in each other's way (actions_shared.go), and the nodes only have to agree.
//
// # What is checked
//
//   - No acknowledged claim, edition, alias, decision or change of an API key is lost (check_writes.go).
//   - Three more clients increment a counter and claim a device by conditional writes, and their history is
//     linearizable. A conflict needs a change, or an erasure since the write's condition (check_contention.go).
//   - No default read is older than an earlier response, and no response has the status 500 (http.go).
//   - What was known at some time changes only by an erasure (check_past.go).
//   - Answers, tables, disputes and searches are the same on all nodes (check_nodes.go).
//   - Watches that move between nodes get exactly the events of the feed (check_watch.go).
//   - Expiry comes to an end after any faults, and changes no answer or conditional write (check_expiry.go).
//   - Once the purge is done, no data directory holds an erased name (check_erasure.go).
//   - Backups that were taken during faults can be verified (actions_admin.go).
//   - No removal or demotion beside slow or frozen members stops the writes, and a dead member can be removed
//     or replaced beside them (faults_members.go).
//   - No loop of requests spins, and a running node answers its operator at once (check_progress.go). A busy
//     loop, or a wait for the network under a mutex that somebody else needs, stops the simulated clock. The
//     watchdog of package sim then ends the seed with the stacks of all goroutines.
//
// # Invariants
//
//   - Faults stay within docs/design/guarantees.md: only one node at a time lacks data, and a disk goes back
//     only if a reachable member has had time to hear how far it had come.
//   - The same seed gives the same plan, but not the same run. So a seed may fail only now and then, and its
//     journal is the evidence: it has every fault, command and log line in order.
//   - Each seed has a process of its own (run.go), so that the others go on after a panic.
//
// # What it must never do
//
// Open a real socket, or judge a server by anything but its responses and its files. A crash keeps all that
// was written, as kill -9 does. Power cuts, TLS and old versions belong to tests/storm and tests/clustertest.
package servers
