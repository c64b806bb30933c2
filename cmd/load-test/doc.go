// Command load-test puts a StemeDB cluster under a known load, measures it,
// reads every acknowledged claim back, and compares the figures with targets.
//
// # What it owns
//
// The command line, the exit codes, and where the report goes. What is measured,
// and how, is cmd/load-test/loadtest.
//
// # Invariants
//
//   - It ends with 0 only if every target of every scenario was met, apart from
//     those of speed under --report-speed.
//   - A report is written also when a target was missed.
//   - A cluster that it started is gone when it ends.
//
// # What it must never do
//
// Stop or kill a node of a cluster that it was given, or take a cluster from STEMEDB_URL: that
// variable often names one that is in use, and the load would stay in it for ever.
package main
