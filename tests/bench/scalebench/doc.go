// Package scalebench checks that one node with many small claims is as quick to run as a small one.
// `make bench-scale` runs it with 20 million. It needs Linux, where it reads memory and processor
// time from /proc.
//
// It loads the claims in batches and lets the background work finish. Then it takes these steps:
//
//   - writes: 1,000 single writes a second.
//   - join: a new node joins while such writes go on. It is a read replica, so that the data of the
//     first node stays usable if the run is interrupted, and it is removed afterwards.
//   - restart: the node is stopped and started, and then killed and started. The first page of
//     disputes and the first proof are asked for at once, and timed from the start of the process.
//   - reads: random questions and pages of the table, in turn with a small node that has the first
//     of the same claims.
//
// A claim follows from its number, so the benchmark keeps none in memory, and can continue a load
// that was interrupted. The nodes have their default settings, but no access log.
package scalebench
