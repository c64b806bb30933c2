// Package searchbench measures the search index of one real node over HTTP: the time to rebuild
// it, its size, the latency of searches during a stream of writes, and its cost for writes.
package searchbench
