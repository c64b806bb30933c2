// Package updatebench measures what an application's updates cost in disk space, memory and CPU time, with and without
// the expiry of replaced claims. `make bench-updates` runs it.
//
// One source sets numbers through the Go SDK, as fast as the cluster takes them. Each run has a new cluster. The disk and
// the memory are read after each fifth of the updates, without a pause, and the growth is that from the first
// reading to the last. The CPU time is that of all nodes, until they have finished their background work.
package updatebench
