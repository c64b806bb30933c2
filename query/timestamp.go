package query

// Dated is an entry with a timestamp.
type Dated interface {
	CheckTimestamp(now uint64) error
}

// CheckTimestamp refuses an entry only if it is too far ahead of both now, which is by this node's
// clock, and the cluster's time. So a node whose clock is behind still takes current entries.
func (e *Engine) CheckTimestamp(entry Dated, now uint64) error {
	err := entry.CheckTimestamp(now)
	if err != nil && e.ClusterTime != nil && entry.CheckTimestamp(e.ClusterTime()) == nil {
		return nil
	}
	return err
}
