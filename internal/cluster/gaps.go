package cluster

import "fmt"

// Gap is a range of log indexes that a restore or a recovery has skipped, because the cluster before it may have used
// them for writes that are lost. Last and Start themselves are not in it, and no record has the index Start.
type Gap struct {
	// ClusterID names the cluster before the gap.
	ClusterID string
	// Last is the last index that was kept of that cluster, and Start that of the new cluster's first state.
	Last, Start uint64
}

// Gaps are those of one log, in order.
type Gaps []Gap

// Check returns an error that wraps ErrNotInLog if one of some log indexes is in a gap.
func (all Gaps) Check(indexes ...uint64) error {
	for _, gap := range all {
		for _, index := range indexes {
			if gap.Last < index && index < gap.Start {
				return fmt.Errorf("%w: the database was restored or recovered to the index %d, so %d is lost", ErrNotInLog, gap.Last, index)
			}
		}
	}
	return nil
}

// Entries counts the log entries after one index, up to another.
func (all Gaps) Entries(after, last uint64) uint64 {
	if last <= after {
		return 0
	}

	entries := last - after
	for _, gap := range all {
		from, to := max(after, gap.Last), min(last, gap.Start-1)
		if from < to {
			entries -= to - from
		}
	}
	return entries
}
