// Package simulation breaks the network of real nodes in random ways, in simulated time (package sim),
// and reports the states in which service does not return. `make simulate` runs it.
//
// A State gives some links and some resolvers a fault that lasts. Draw makes one from a seed. Try starts
// a new cluster with the settings of production, puts it into the state, and sends a small write, a
// default read and a large write, one after the other, to the nodes of a majority. Service has returned
// if each of them has succeeded at one of those nodes within 30 seconds of the fault. Try then checks that what
// the nodes say of their health is true, and that no acknowledged write is lost (promises.go).
//
// # Invariants
//
//   - In every state that is drawn, the nodes of State.Majority can connect to each other freely, so a
//     cluster could serve. Their open connections may still stall or be reset.
//   - No state is drawn, and nothing is demanded, that docs/design/guarantees.md excludes (conditions.go).
//   - The same seed and number of nodes give the same state. They do not give the same run, because Go
//     schedules the goroutines and raft draws its own timeouts. So a state may fail only now and then.
//   - Nodes know each other by name, as under Compose and Kubernetes.
//
// # What it must never do
//
// Look inside a node. It uses only what package node exports. Crashes and the layers above a node belong to
// package servers, and faults of real disks and the check that answers are linearizable to tests/storm.
package simulation
