package backup

import (
	"slices"
	"time"
)

// Erased identifies the newest erasure of a cluster.
type Erased struct {
	ClusterID string
	// Index is the last log entry that may hold erased content; 0 if nothing was erased.
	Index uint64
	At    time.Time
}

// MayHold reports whether a backup may contain erased content. That includes older
// backups of other clusters, since this one may have been restored from them.
func (f Found) MayHold(e Erased) bool {
	switch m := f.Metadata; {
	case e.Index == 0:
		return false
	case m == nil:
		return f.Name <= Name(e.At)
	case m.ClusterID != e.ClusterID:
		return !m.Timestamp.After(e.At)
	case m.endsBefore(e.At):
		return true
	case m.Kind == Log:
		return m.FirstIndex <= e.Index
	default:
		return m.PurgedIndex < e.Index
	}
}

// endsBefore compares commit times, because an abandoned history may have higher indexes than a later entry.
func (m *Metadata) endsBefore(at time.Time) bool {
	return m.CommittedAt != 0 && int64(m.CommittedAt) < at.Unix()
}

// Held is a backup that may contain erased content.
type Held struct {
	Found
	// Gone is by when the schedule will have removed it; zero if it never will.
	Gone time.Time
	// OldVersions says that it was removed, but that a bucket with versioning keeps its files.
	OldVersions bool
}

// Holding selects from the result of List the backups that may contain erased content.
func Holding(all []Found, e Erased, r Retention, now time.Time) (held []Held) {
	gone := r.forecast(all, e, now)
	for _, f := range all {
		if f.MayHold(e) {
			held = append(held, Held{Found: f, Gone: gone[f.Name]})
		}
	}
	return held
}

// forecast says by when the schedule will have removed each backup of the erasure's cluster, by name, provided that
// the backups to come are sound. It allows one more interval for the time that they take, and for their delays.
func (r Retention) forecast(all []Found, e Erased, now time.Time) map[string]time.Time {
	next := now
	if last := lastScheduled(all, e.ClusterID, now); last != nil {
		next = later(now, last.Metadata.Timestamp.Add(r.Interval))
	}
	goneBy := func(began time.Time, newer int) time.Time {
		runs := max(r.Full-newer, 1)
		if young := began.Add(r.Within).Sub(next); young >= 0 {
			runs = max(runs, int(young/r.Interval)+2)
		}
		return next.Add(time.Duration(runs) * r.Interval)
	}

	gone := map[string]time.Time{}
	newer := 0
	for _, f := range slices.Backward(all) {
		if f.is(Full, e.ClusterID) {
			gone[f.Name] = goneBy(f.Metadata.Timestamp, newer)
			newer += boolean(!f.Extra)
		}
	}

	// Until a backup has followed the erasure, one that began before it may still be on its way. It cannot be
	// listed, so the date of the newest one covers it. If it is the next scheduled one, it takes one more to replace it.
	if newest := NewestFull(all, e.ClusterID); newest != nil && newest.MayHold(e) {
		scheduled := !next.After(now)
		gone[newest.Name] = later(gone[newest.Name], goneBy(e.At, -boolean(scheduled)))
	}

	basesGone := next.Add(r.Interval)
	for _, f := range all {
		if f.is(Log, e.ClusterID) {
			gone[f.Name] = basesGone
		}
		basesGone = later(basesGone, gone[f.Name])
	}
	return gone
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
