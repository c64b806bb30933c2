// Package scalebench has the benchmarks of large amounts of data. Each fails if it misses a goal, and
// needs Linux, where it reads memory and processor time from /proc.
//
// # scale
//
// It checks that one node with 20 million small claims is as quick to run as a small one. It loads
// the claims in batches and lets the background work finish. Then it takes these steps:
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
//
// # keys and editions
//
// Both import claims into a new cluster, change nearly all of them twice, and compare these phases
// with the import. A small writer stores one claim after another meanwhile. Its longest gap and the
// nodes' peak of memory are measured until search has caught up. Then every node must give the right
// answers, and become idle. Search gives way on a busy machine, so a phase does not end while other
// programs keep the CPUs in use.
//
//   - keys: two thirds of the claims are from one key, and a tenth are on one large question. The key of
//     the last third names that key as its successor, and then an administrator revokes the successor
//     from its first claim on.
//   - editions: a file is imported as an edition, the next edition withdraws its rows, and that is undone.
package scalebench
