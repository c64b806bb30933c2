package cluster

import "fmt"

// SkippedRange is a range of log indexes that a restore or a recovery has skipped, because the cluster before it may have used
// them for writes that are lost. Last and Start themselves are not in it, and no record has the index Start.
type SkippedRange struct {
	// ClusterID names the cluster before the skipped range.
	ClusterID string
	// Last is the last index that was kept of that cluster, and Start that of the new cluster's first state.
	Last, Start uint64
}

// SkippedRanges are those of one log, in order.
type SkippedRanges []SkippedRange

// Check returns an error that wraps ErrNotInLog if one of some log indexes is in a skipped range.
func (all SkippedRanges) Check(indexes ...uint64) error {
	for _, skipped := range all {
		for _, index := range indexes {
			if skipped.Last < index && index < skipped.Start {
				return fmt.Errorf("%w: the database was restored or recovered to the index %d, so %d is lost", ErrNotInLog, skipped.Last, index)
			}
		}
	}
	return nil
}

// Entries counts the log entries after one index, up to another.
func (all SkippedRanges) Entries(after, last uint64) uint64 {
	if last <= after {
		return 0
	}

	entries := last - after
	for _, skipped := range all {
		from, to := max(after, skipped.Last), min(last, skipped.Start-1)
		if from < to {
			entries -= to - from
		}
	}
	return entries
}
