// Package spill finds records with equal keys among more records than fit in
// memory. It partitions them by the hash of the key into a temporary file, as a
// hash join does, and then holds one of 256 partitions in memory at a time.
//
// A Sorter puts as many records in order, by merging sorted runs of a few megabytes. Bits marks
// any of those records by their numbers.
package spill
