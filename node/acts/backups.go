package acts

import (
	"fmt"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

type recordedAct = assertion.Recorded[*assertion.Act]

// History is the state in which backups are looked up. An *index.View is one.
type History interface {
	Acts(before assertion.Position, visit func(assertion.Recorded[*assertion.Act]) bool) error
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}

// BackupRecord finds the newest full backup among the acts, whoever has taken it. Acts are not indexed by topic,
// so it remembers what it has found. The zero value is ready for use.
type BackupRecord struct {
	mu sync.Mutex
	// searched is the position of the newest act that has been looked at.
	searched assertion.Position
	// index is the log index of the backup, or 0 if there is none.
	index uint64
	// changed is when the first record that the backup lacks was committed, or zero.
	changed time.Time
}

// CurrentUntil returns the time up to which the newest full backup has all data: that of the first change after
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
		outdated = onFullBackup(act) || beginsCluster(act)
		return !outdated
	})
	if err != nil {
		return err
	}

	if outdated {
		index, err := newestBackup(history)
		if err != nil {
			return err
		}
		r.index = index
		r.changed = time.Time{}
	}
	r.searched = newest
	return nil
}

// onFullBackup tells whether an act is about a full backup, and was not copied in from another cluster.
func onFullBackup(act recordedAct) bool {
	a := act.Entry
	return act.Authority == "" && a.Topic == assertion.ActBackup && (a.Action == v1.BackupFull || a.Action == cluster.BackupCutOff)
}

// beginsCluster tells whether an act is that of the restore which created this cluster.
func beginsCluster(act recordedAct) bool {
	return act.Authority == "" && act.Entry.Topic == assertion.ActRestore && act.Entry.Action == "new_cluster"
}

// newestBackup returns the log index of this cluster's newest full backup that was not cut off, or 0.
func newestBackup(history History) (index uint64, _ error) {
	cutOff := map[string]bool{} // by node, each of which takes one backup at a time
	err := history.Acts(assertion.Position{}, func(act recordedAct) bool {
		a := act.Entry
		switch {
		case beginsCluster(act):
			return false // earlier backups are those of the cluster that this one replaces
		case !onFullBackup(act):
		case a.Action == cluster.BackupCutOff:
			cutOff[a.Node] = true
		case cutOff[a.Node]:
			delete(cutOff, a.Node)
		default:
			_, err := fmt.Sscanf(a.Detail, "at log index %d", &index) // as all versions write it
			return err != nil
		}
		return true
	})
	return index, err
}
