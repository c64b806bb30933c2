// Package convergence compares what the nodes report about themselves. It finds out which nodes
// lag, and whether two nodes hold the same state at the same log index (Tracker), and how long a
// commit takes to reach every node (Stopwatch). No figure compares the clocks of two nodes.
//
// It only measures, and never changes the log. If it finds that this node's own state differs,
// however, the node stops answering and asks the leader.
//
// # Definitions
//
//   - A sync cycle is one report received from a peer.
//   - A sync failure is a missing report from a live peer. One is counted for every three report
//     intervals of silence.
//   - The lag in entries is how far a peer's applied index is behind the highest known commit
//     index.
//   - The metric of the lag in seconds is the delay that a peer reports (see node/health). It grows
//     by itself only from the first sync failure on. Peer.LagSeconds bounds the age of the peer's data
//     instead, so it includes the ages of the last probe and of the last report.
//   - The time to converge runs from a commit until the last node that answers the leader has applied it.
//     A node that gossip has lost is not waited for, and after maxWait the commit's age counts as its time.
//     Where UDP is blocked, the time is too long by about a round trip, because each report first has to
//     open a TCP connection.
//   - The cluster has converged when every live peer has reported applying all that this node knows
//     to be committed. Under constant writes that is rare.
//   - A divergence is a different digest at the same log index, and is always a fault. It is
//     counted and logged when it begins, and again only if the peer has agreed in between. A report
//     of an index that this node has not reached waits until it has. At most maxWaiting reports of
//     a peer wait, since later ones would show the same. A report that a newer one has overtaken is
//     not compared.
//   - Whether a peer agrees is unknown without a comparison in the last 20 report intervals, or 5 s
//     if that is longer. A divergence stands until a comparison ends it.
//   - This node differs if its state is not the one that follows from the committed log, however
//     many nodes share that state. The leader's state counts as right, unless a majority of the
//     voters agrees on another one. Without a leader, and without a majority against it, a node has
//     no reference and does not count as differing.
package convergence
