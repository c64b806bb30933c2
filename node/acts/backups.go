package acts

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

type recordedAct = assertion.Recorded[*assertion.AuditEvent]

// History is the state in which backups are looked up. An *index.View is one.
type History interface {
	Acts(before assertion.Position, visit func(assertion.Recorded[*assertion.AuditEvent]) bool) error
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}

// BackupRecord finds the newest backup among the acts, whoever has taken it. Acts are not indexed by topic,
// so it remembers what it has found. The zero value is ready for use, and looks for full backups.
type BackupRecord struct {
	// WithLogs lets log backups count too.
	WithLogs bool

	mu sync.Mutex
	// searched is the position of the newest act that has been looked at.
	searched assertion.Position
	// index is the log index of the backup, or 0 if there is none.
	index uint64
	// changed is when the first record that the backup lacks was committed, or zero.
	changed time.Time
}

// CurrentUntil returns the time up to which the newest backup has all data: that of the first change after
// it, or now if there was none. It is zero if this cluster has no backup.
func (r *BackupRecord) CurrentUntil(history History, now time.Time) (time.Time, error) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if err := r.catchUp(history); err != nil {
		return time.Time{}, fmt.Errorf("look for the newest backup: %w", err)
	}
	if r.index == 0 || !r.changed.IsZero() {
		return r.changed, nil
	}

	data := slices.DeleteFunc(assertion.RecordKinds(), func(k assertion.Kind) bool { return k == assertion.KindAct || k == assertion.KindHorizon })
	changes, _, err := history.Records(assertion.EndOf(r.index), 1, data...)
	if err != nil {
		return time.Time{}, fmt.Errorf("look for changes since the newest backup: %w", err)
	}
	if len(changes) == 0 {
		return now, nil
	}

	r.changed = time.Unix(int64(changes[0].Commit.At), 0)
	return r.changed, nil
}

// catchUp looks for the newest backup again if a new act bears on it.
func (r *BackupRecord) catchUp(history History) error {
	newest := r.searched
	outdated := false
	err := history.Acts(assertion.Position{}, func(act recordedAct) bool {
		if act.Commit.Compare(r.searched) <= 0 {
			return false
		}
		if act.Commit.Compare(newest) > 0 {
			newest = act.Commit.Position
		}
		outdated = r.bearsOn(act) || beginsCluster(act)
		return !outdated
	})
	if err != nil {
		return err
	}

	if outdated {
		index, err := r.newestBackup(history)
		if err != nil {
			return err
		}
		r.index = index
		r.changed = time.Time{}
	}
	r.searched = newest
	return nil
}

// OnOwnBackup tells whether an act is about a backup, and was not copied in from another cluster.
func OnOwnBackup(act assertion.Recorded[*assertion.AuditEvent]) bool {
	return act.Authority == "" && act.Entry.Topic == assertion.ActBackup
}

// backupDetail is how all versions begin the detail of a backup's act.
var backupDetail = regexp.MustCompile(`^at log index (\d+)(?:, continuing (\d+))?(?:,|$)`)

// BackupIndexes returns the log index with which the backup of an act ends, and that of the backup which it
// continues, or 0 if it does not say. It reports whether the act names a backup at all.
func BackupIndexes(act *assertion.AuditEvent) (end, continued uint64, found bool) {
	match := backupDetail.FindStringSubmatch(act.Detail)
	if match == nil {
		return 0, 0, false
	}

	end, err := strconv.ParseUint(match[1], 10, 64)
	if err != nil {
		return 0, 0, false
	}
	continued, err = strconv.ParseUint(cmp.Or(match[2], "0"), 10, 64)
	if err != nil {
		return 0, 0, false
	}
	return end, continued, true
}

// backupOf returns the kind of backup that an act says was begun or cut off, or "".
func backupOf(act recordedAct) (kind string, cutOff bool) {
	if !OnOwnBackup(act) {
		return "", false
	}

	switch action := act.Entry.Action; action {
	case v1.BackupFull, v1.BackupLog:
		return action, false
	case cluster.BackupCutOff:
		return v1.BackupFull, true
	case cluster.LogBackupCutOff:
		return v1.BackupLog, true
	}
	return "", false
}

// bearsOn tells whether an act is about a kind of backup that counts.
func (r *BackupRecord) bearsOn(act recordedAct) bool {
	kind, _ := backupOf(act)
	return kind == v1.BackupFull || kind == v1.BackupLog && r.WithLogs
}

// beginsCluster tells whether an act is that of the restore which created this cluster.
func beginsCluster(act recordedAct) bool {
	return act.Authority == "" && act.Entry.Topic == assertion.ActRestore && act.Entry.Action == "new_cluster"
}

// newestBackup returns the furthest log index that a backup of this cluster has reached without being cut off, or 0.
// That need not be the last one on record, since a full backup takes its time.
func (r *BackupRecord) newestBackup(history History) (index uint64, _ error) {
	type sender struct{ node, kind string } // each sends one backup at a time
	wasCutOff := map[sender]bool{}

	err := history.Acts(assertion.Position{}, func(act recordedAct) bool {
		// Backups before a restore are those of the cluster that this one replaces.
		if beginsCluster(act) || act.Commit.Index <= index {
			return false
		}
		if !r.bearsOn(act) {
			return true
		}

		kind, cutOff := backupOf(act)
		by := sender{act.Entry.Node, kind}
		if end, _, found := BackupIndexes(act.Entry); found && !cutOff && !wasCutOff[by] {
			index = max(index, end)
		}
		wasCutOff[by] = cutOff
		return true
	})
	return index, err
}
