package backup

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// Fault says why a backup is not known to be sound.
type Fault struct {
	Path string
	Err  error
}

func (f Fault) damaged() bool {
	return errors.Is(f.Err, ErrDamaged) || errors.Is(f.Err, ErrNotBackup)
}

// storeFailed reports whether the backup could not be read, so that another attempt may tell more.
func (f Fault) storeFailed() bool {
	return !f.damaged() && !errors.Is(f.Err, ErrNoChecksums) && !errors.Is(f.Err, ErrVersion)
}

// String implements fmt.Stringer.
func (f Fault) String() string {
	if f.damaged() {
		return fmt.Sprintf("%s: %v", f.Path, f.Err)
	}
	return fmt.Sprintf("%s could not be checked: %v", f.Path, f.Err)
}

// Finding says that the newest backup of a cluster is not known to be sound, and what Prune keeps because of that.
type Finding struct {
	// ClusterID is empty for a backup whose manifest cannot be read.
	ClusterID string
	// Faults are those of the backups that did not pass, newest first.
	Faults []Fault
	// Sound is the newest full backup that passed, or nil.
	Sound *Found
	// KeepsErased says that a backup which is kept only because of the faults may hold erased content.
	KeepsErased bool
}

// Damaged reports whether a backup is known to be damaged.
func (f Finding) Damaged() bool { return slices.ContainsFunc(f.Faults, Fault.damaged) }

// StoreFailed reports whether a backup could not be read.
func (f Finding) StoreFailed() bool { return slices.ContainsFunc(f.Faults, Fault.storeFailed) }

// spares reports whether a backup of the finding's cluster has to stay whatever its age. So does
// one that is newer than the sound one and could not be checked, because it may be the better of the two.
func (f Finding) spares(backup Found) bool {
	if f.Sound == nil || f.Sound.Name == backup.Name {
		return true
	}
	return slices.ContainsFunc(f.Faults, func(fault Fault) bool { return fault.Path == backup.Path && !fault.damaged() })
}

// String says what is wrong, what is kept and what to do.
func (f Finding) String() string {
	var sentences []string
	for i, fault := range f.Faults {
		if i == 0 || fault.damaged() || fault.storeFailed() { // all older backups may lack checksums too
			sentences = append(sentences, fault.String())
		}
	}
	switch {
	case f.ClusterID == "":
		sentences = append(sentences, "It stays, and does not count as one of the backups to keep")
	case f.Sound == nil:
		sentences = append(sentences, "No full backup of cluster "+f.ClusterID+" is known to be sound, so all its backups are kept")
	default:
		sentences = append(sentences, "The newest sound backup, "+f.Sound.Path+", is kept too")
	}
	if f.KeepsErased {
		sentences = append(sentences, "Erased content may therefore stay in older backups for longer than planned")
	}
	switch {
	case f.StoreFailed():
		sentences = append(sentences, "Prune again when the backup can be read")
	case f.Damaged():
		sentences = append(sentences, "Take a new full backup, delete the damaged one, and prune again")
	default:
		sentences = append(sentences, "Take a new full backup, and prune again")
	}
	return strings.Join(sentences, ". ")
}
