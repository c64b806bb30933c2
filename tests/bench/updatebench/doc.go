// Package updatebench measures what an application's updates cost in disk space, disk writes, memory and CPU time, with
// and without the expiry of replaced claims. `make bench-updates` runs it. It needs Linux, where it reads /proc.
//
// One source sets numbers through the Go SDK, and each run has a new cluster. The workloads new, changed and restated
// write as fast as the cluster takes them. The disk and the memory are read after each fifth of the updates, without a
// pause, and the growth is that from the first reading to the last. The CPU time and the bytes written are those of all
// nodes, until they have finished their background work.
//
// The workload steady shows what expiry costs if questions keep long histories. On one node, 20 questions each get 5,000
// values within the duration of expiry, at a fixed rate. The measurement begins when claims expire as fast as they
// arrive, and lasts for one duration. It fails if expiry adds more than half to the CPU time of an update.
package updatebench
