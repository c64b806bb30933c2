package backup

import (
	"context"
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

// Pruning is what Prune has decided.
type Pruning struct {
	// Remove are the backups that may be removed.
	Remove []Found
	// Findings must be shown to the operator.
	Findings []Finding
}

// Prune decides which of the backups that List has found may be removed. It removes none itself.
//
// A cluster loses backups only if it keeps a full one that has passed Check. If its newest does not
// pass, the newest one that does is kept too, with the log backups after it. If none passes, or the
// store fails, the cluster keeps everything.
func Prune(ctx context.Context, all []Found, keep Keep) Pruning {
	return prune(all, keep, func(f Found) error { return f.Check(ctx) })
}

func prune(all []Found, keep Keep, check func(Found) error) Pruning {
	p := Pruning{Findings: unusableNewest(all)}
	unwanted := surplus(all, keep, nil)
	spared := map[string]bool{}
	for _, id := range clusterIDs(unwanted) {
		finding := findSound(all, id, check)
		if len(finding.Faults) == 0 {
			continue
		}
		for _, f := range unwanted {
			if f.Metadata.ClusterID == id && finding.spares(f) {
				spared[f.Name] = true
				finding.KeepsErased = finding.KeepsErased || predatesErasure(f, all)
			}
		}
		p.Findings = append(p.Findings, finding)
	}
	p.Remove = surplus(all, keep, spared)
	return p
}

// clusterIDs returns the ids of the clusters of some usable backups, each once.
func clusterIDs(backups []Found) (ids []string) {
	for _, f := range backups {
		ids = append(ids, f.Metadata.ClusterID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// findSound checks the full backups of a cluster, newest first, until one is sound or the store fails.
func findSound(all []Found, clusterID string, check func(Found) error) Finding {
	finding := Finding{ClusterID: clusterID}
	for _, f := range slices.Backward(all) {
		if f.Metadata == nil || f.Metadata.Kind != Full || f.Metadata.ClusterID != clusterID {
			continue
		}
		err := check(f)
		if err == nil {
			finding.Sound = &f
			break
		}
		fault := Fault{Path: f.Path, Err: err}
		finding.Faults = append(finding.Faults, fault)
		if fault.storeFailed() {
			break
		}
	}
	return finding
}

// unusableNewest reports the backups without a usable manifest that are newer than every full backup.
// Each of them may be the one that its owner takes for the newest.
func unusableNewest(all []Found) (findings []Finding) {
	newest := ""
	for _, f := range all {
		if f.Metadata != nil && f.Metadata.Kind == Full {
			newest = max(newest, f.Name)
		}
	}
	for _, f := range all {
		if f.Metadata == nil && f.Name > newest {
			findings = append(findings, Finding{Faults: []Fault{{Path: f.Path, Err: f.Err}}})
		}
	}
	return findings
}

// predatesErasure reports whether another backup of the same cluster knows of an erasure whose
// content f may still hold.
func predatesErasure(f Found, all []Found) bool {
	return slices.ContainsFunc(all, func(other Found) bool {
		m := other.Metadata
		if m == nil || m.ClusterID != f.Metadata.ClusterID {
			return false
		}
		return m.ErasureCount > f.Metadata.ErasureCount || f.MayHold(Erased{ClusterID: m.ClusterID, Index: m.PurgedIndex})
	})
}

// surplus returns the backups that are not to be kept, by their manifests alone: full ones that
// are too old, and log backups that no kept full backup leads to. Those whose names are spared stay
// in any case. Where no full backup would be left, nothing may go. Unusable backups are left for
// people to look at; where one may be a full backup that cannot be read now, or not by this
// software, all log backups stay: they may continue it.
func surplus(all []Found, keep Keep, spared map[string]bool) []Found {
	var gone []Found
	clusters := map[string]int{}
	kept := map[string]*Metadata{} // by cluster: the oldest full backup that stays
	for _, f := range slices.Backward(all) {
		if f.Metadata == nil || f.Metadata.Kind != Full {
			continue
		}
		id := f.Metadata.ClusterID
		clusters[id]++
		if clusters[id] > max(keep.Full, 1) && f.Metadata.Timestamp.Before(keep.Since) && !spared[f.Name] {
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
		if f.Metadata == nil || f.Metadata.Kind != Log || spared[f.Name] {
			continue
		}
		if oldest := kept[f.Metadata.ClusterID]; oldest != nil && f.Metadata.Index <= oldest.Index {
			gone = append(gone, f)
		}
	}
	return gone
}
