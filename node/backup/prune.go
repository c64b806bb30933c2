package backup

import (
	"errors"
	"slices"
	"time"
)

// Keep says what a pruning leaves. What is kept for either reason stays, with all
// that it builds on.
type Keep struct {
	// Full is how many full backups are kept, the newest ones.
	Full int
	// Since keeps every backup that began at or after this time.
	Since time.Time
}

// Prune returns the backups of a folder that are not to be kept: full ones that
// are too old, and log backups that no kept full backup leads to. Where no full
// backup would be left, nothing may go. Unusable backups are left for people to
// look at; where one may be a full backup that cannot be read now, or not by this
// software, all log backups stay: they may continue it.
func Prune(all []Found, keep Keep) []Found {
	var gone []Found
	clusters := map[string]int{}
	kept := map[string]*Metadata{} // by cluster: the oldest full backup that stays
	for _, f := range slices.Backward(all) {
		if f.Metadata == nil || f.Metadata.Kind != Full {
			continue
		}
		id := f.Metadata.ClusterID
		if clusters[id]++; clusters[id] > max(keep.Full, 1) && f.Metadata.Timestamp.Before(keep.Since) {
			gone = append(gone, f)
			continue
		}
		if kept[id] == nil || f.Metadata.Index < kept[id].Index {
			kept[id] = f.Metadata
		}
	}
	if slices.ContainsFunc(all, func(f Found) bool {
		return f.Err != nil && !errors.Is(f.Err, ErrNotBackup) && !errors.Is(f.Err, ErrDamaged)
	}) {
		return gone
	}
	for _, f := range all {
		if f.Metadata == nil || f.Metadata.Kind != Log {
			continue
		}
		if oldest := kept[f.Metadata.ClusterID]; oldest != nil && f.Metadata.Index <= oldest.Index {
			gone = append(gone, f)
		}
	}
	return gone
}
