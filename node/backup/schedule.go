package backup

import (
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// Retention describes a schedule that takes a full backup each Interval and then prunes.
type Retention struct {
	Interval time.Duration
	// Full is how many full backups are kept besides the extra ones, and Within for how long every one is.
	Full   int
	Within time.Duration
}

// Keep returns what the schedule keeps at a time.
func (r Retention) Keep(now time.Time) Keep {
	return Keep{Full: r.Full, Since: now.Add(-r.Within), ExtrasApart: true}
}

// Situation is all that decides whether a full backup is due.
type Situation struct {
	Now time.Time
	// Backups are those in the store, in the order of List.
	Backups []Found

	// ClusterID, Digest and Count describe the cluster's state.
	ClusterID string
	Digest    assertion.Hash
	Count     uint64
	// ErasedIndex is the log index of the last erasure. Up to PurgedIndex, the leader's state is free of
	// erased content.
	ErasedIndex, PurgedIndex uint64
	// ErasedAt is the commit time of the last erasure.
	ErasedAt time.Time

	// Unsound is the path of a backup that has to be replaced, if there is one.
	Unsound string
	// ChainBroken says that the log cannot continue the newest backup.
	ChainBroken bool
}

// Due says which full backup the schedule has to take.
type Due int

const (
	// NotDue means that the newest scheduled backup is recent enough.
	NotDue Due = iota
	// Unchanged means that its interval is over, but that it still holds the state.
	Unchanged
	// ScheduledDue asks for a backup that counts as one of those to keep.
	ScheduledDue
	// ExtraDue asks for one that neither counts nor postpones the next scheduled one.
	ExtraDue
)

// Decide returns which full backup is due, and when the next scheduled one will be. A backup that
// somebody has added by hand counts as a scheduled one.
func (r Retention) Decide(s Situation) (due Due, next time.Time) {
	afterInterval := s.Now.Add(r.Interval)
	last := lastScheduled(s.Backups, s.ClusterID, s.Now)
	if last == nil || last.Path == s.Unsound {
		return ScheduledDue, afterInterval
	}

	next = last.Metadata.Timestamp.Add(r.Interval)
	early := s.Now.Before(next)
	switch {
	case early && s.needsFull():
		return ExtraDue, next
	case early:
		return NotDue, next
	case s.needsFull(), last.Metadata.Digest != s.Digest, last.Metadata.AssertionCount != s.Count:
		return ScheduledDue, afterInterval
	case s.holdsErased(): // only new backups push that out by the announced date
		return ScheduledDue, afterInterval
	}
	return Unchanged, afterInterval
}

// needsFull reports whether a full backup is needed at once, however recent the newest one is.
func (s Situation) needsFull() bool {
	newest := NewestFull(s.Backups, s.ClusterID).Metadata
	lacksErasure := newest.Index < s.ErasedIndex || newest.endsBefore(s.ErasedAt)
	return s.Unsound != "" || s.ChainBroken || lacksErasure || newest.PurgedIndex < s.PurgedIndex
}

// holdsErased looks only at the backups that new ones can push out.
func (s Situation) holdsErased() bool {
	return slices.ContainsFunc(s.Backups, func(f Found) bool {
		own := f.Metadata != nil && f.Metadata.ClusterID == s.ClusterID
		return own && f.MayHold(Erased{ClusterID: s.ClusterID, Index: s.ErasedIndex, At: s.ErasedAt})
	})
}

// lastScheduled returns a cluster's newest full backup that is not extra, or nil. It ignores those that are
// dated in the future, so that a clock that was ahead cannot stop the schedule.
func lastScheduled(all []Found, clusterID string, now time.Time) *Found {
	for i, f := range slices.Backward(all) {
		if f.is(Full, clusterID) && !f.Extra && !f.Metadata.Timestamp.After(now) {
			return &all[i]
		}
	}
	return nil
}

// is reports whether f is a usable backup of a kind and a cluster.
func (f Found) is(kind Kind, clusterID string) bool {
	return f.Metadata != nil && f.Metadata.Kind == kind && f.Metadata.ClusterID == clusterID
}
