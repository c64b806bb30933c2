// Package harness holds what the benchmarks share: the programs and nodes that they run, the loads
// that they measure, and the tables in which they report. It knows nothing of any one benchmark.
package harness
