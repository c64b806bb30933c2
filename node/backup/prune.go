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
	// ExtrasApart is the schedule's rule: extra backups do not count towards Full. Of those that follow a
	// counted one, the newest stays for as long as that one is among the Full newest.
	ExtrasApart bool
	// Damaged are the paths of full backups that have failed a check. They do not count towards Full, and
	// any newer one replaces them. With ExtrasApart, Prune adds those that it finds.
	Damaged []string
}

// Pruning is what Prune has decided.
type Pruning struct {
	// Remove are the backups that may be removed.
	Remove []Found
	// Findings must be shown to the operator.
	Findings []Finding
	// Damaged is Keep.Damaged for the next pruning, which checks nothing older than the newest sound backup.
	Damaged []string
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

		recount := keep.ExtrasApart && finding.Sound != nil && finding.Damaged()
		if recount {
			keep.Damaged = withDamaged(keep.Damaged, finding.Faults)
		}

		for _, f := range unwanted {
			if f.Metadata.ClusterID != id {
				continue
			}
			spared[f.Name] = finding.spares(f)
			if spared[f.Name] || recount {
				finding.KeepsErased = finding.KeepsErased || predatesErasure(f, all)
			}
		}
		p.Findings = append(p.Findings, finding)
	}
	p.Remove = surplus(all, keep, spared)
	p.Damaged = keep.Damaged
	return p
}

// withDamaged returns some paths and those of the damaged backups among the faults, each once.
func withDamaged(paths []string, faults []Fault) []string {
	paths = slices.Clone(paths)
	for _, fault := range faults {
		if fault.damaged() && !slices.Contains(paths, fault.Path) {
			paths = append(paths, fault.Path)
		}
	}
	return paths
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
	unreadable := slices.ContainsFunc(all, func(f Found) bool {
		return f.Err != nil && !errors.Is(f.Err, ErrNotBackup) && !errors.Is(f.Err, ErrDamaged)
	})

	var gone, kept []Found
	counted := map[string]int{}     // by cluster: the newer backups that count
	newerExtra := map[string]bool{} // by cluster: whether the next full backup is an extra one
	for _, f := range slices.Backward(all) {
		if f.Metadata == nil || f.Metadata.Kind != Full {
			continue
		}
		id := f.Metadata.ClusterID
		extra := f.Extra && keep.ExtrasApart
		tooOld := counted[id] >= max(keep.Full, 1)
		replaced := extra && newerExtra[id] && !unreadable // which may be a scheduled one between the two
		damaged := slices.Contains(keep.Damaged, f.Path)
		_, hasNewer := newerExtra[id]
		if (tooOld || replaced || damaged && hasNewer) && f.Metadata.Timestamp.Before(keep.Since) && !spared[f.Name] {
			gone = append(gone, f)
		} else {
			kept = append(kept, f)
		}

		newerExtra[id] = extra
		if !extra && !damaged {
			counted[id]++
		}
	}
	if unreadable {
		return gone
	}

	var logs []Found
	chained := chainedTo(kept, all)
	for _, f := range all {
		if f.Metadata != nil && f.Metadata.Kind == Log && !spared[f.Name] && !chained[f.Name] && losesBase(f.Metadata, kept, gone, keep) {
			logs = append(logs, f)
		}
	}
	return append(gone, logs...)
}

// chainedTo returns the names of the log backups that continue one of some full backups without a gap, whichever
// other full backups lie on the way. All are in the order of List.
func chainedTo(bases, all []Found) map[string]bool {
	var ends []*Metadata
	for _, f := range bases {
		ends = append(ends, f.Metadata)
	}

	chained := map[string]bool{}
	for _, f := range all {
		if f.Metadata != nil && slices.ContainsFunc(ends, f.Metadata.follows) {
			chained[f.Name] = true
			ends = append(ends, f.Metadata)
		}
	}
	return chained
}

// losesBase reports whether a log backup is older than all full backups that its cluster keeps, or continues
// an extra one that goes. Both lists have the newest backup first.
func losesBase(log *Metadata, kept, gone []Found, keep Keep) bool {
	ofCluster := func(f Found) bool { return f.Metadata.ClusterID == log.ClusterID }
	before := func(f Found) bool { return ofCluster(f) && f.Metadata.Compare(log) < 0 }

	keptBase := slices.IndexFunc(kept, before)
	if keptBase < 0 {
		return slices.ContainsFunc(kept, ofCluster)
	}
	goneBase := slices.IndexFunc(gone, before)
	return keep.ExtrasApart && goneBase >= 0 && gone[goneBase].Extra && gone[goneBase].Metadata.Compare(kept[keptBase].Metadata) > 0
}
