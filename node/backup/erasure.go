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
	case m.Kind == Log:
		return m.FirstIndex <= e.Index
	default:
		return m.PurgedIndex < e.Index
	}
}

// Retention describes a schedule that takes a full backup each Interval and then prunes.
type Retention struct {
	Interval time.Duration
	// Full is how many full backups are kept, and Within for how long every one is.
	Full   int
	Within time.Duration
}

// Held is a backup that may contain erased content.
type Held struct {
	Found
	// Gone is when the schedule will remove it; zero if it never will.
	Gone time.Time
	// OldVersions says that it was removed, but that a bucket with versioning keeps its files.
	OldVersions bool
}

// Holding selects from the result of List the backups that may contain erased content.
func Holding(all []Found, e Erased, r Retention, now time.Time) (held []Held) {
	gone := r.forecast(all, e.ClusterID, now)
	for _, f := range all {
		if f.MayHold(e) {
			held = append(held, Held{Found: f, Gone: gone[f.Name]})
		}
	}
	return held
}

// forecast says when Prune will remove each backup of a cluster, by name, provided that the
// backups to come are sound.
func (r Retention) forecast(all []Found, clusterID string, now time.Time) map[string]time.Time {
	fulls := slices.DeleteFunc(slices.Clone(all), func(f Found) bool {
		return f.Metadata == nil || f.Metadata.ClusterID != clusterID || f.Metadata.Kind != Full
	})
	next := now
	if len(fulls) > 0 {
		next = later(now, fulls[len(fulls)-1].Metadata.Timestamp.Add(r.Interval))
	}
	gone := map[string]time.Time{}
	for i, f := range fulls {
		runs := max(r.Full-(len(fulls)-i), 0) // after the next one
		if young := f.Metadata.Timestamp.Add(r.Within).Sub(next); young >= 0 {
			runs = max(runs, int(young/r.Interval)+1)
		}
		gone[f.Name] = next.Add(time.Duration(runs) * r.Interval)
	}
	for _, f := range all {
		if f.Metadata == nil || f.Metadata.ClusterID != clusterID || f.Metadata.Kind != Log {
			continue
		}
		gone[f.Name] = next
		for _, full := range fulls {
			if full.Metadata.Index < f.Metadata.Index {
				gone[f.Name] = later(gone[f.Name], gone[full.Name])
			}
		}
	}
	return gone
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
