package node

import (
	"cmp"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
)

const (
	// actKeepLog is the action of an act that says that a log backup was asked for, but that there was
	// none to take.
	actKeepLog = "keep_log"
	// logBackupMemory is how long a log backup makes the nodes expect another one, even if the log has
	// been cut behind it.
	logBackupMemory = 24 * time.Hour
)

// backupLog says which entries stay in the log for the next log backup. It goes by the acts of backups,
// which are replicated, so every node keeps the same entries and a new leader can continue the chain.
//
// It only limits what a snapshot removes. A purge tries one log backup, and then cuts the log without asking.
type backupLog struct {
	*nodeInfo
	logs *raftlog.Store
	fsm  *fsm.FSM

	storage interface{ diskFilling() bool }
}

// removable returns up to which index a log that begins with first may be removed, if raft wants to
// remove it up to wanted.
func (l *backupLog) removable(first, wanted uint64) uint64 {
	from, err := l.keepFrom(first)
	if err != nil {
		l.log.Warn("the log is not kept for the next log backup", "error", err)
		return wanted
	}
	if from == 0 {
		return wanted
	}
	return min(wanted, from-1)
}

// keepFrom returns the first entry that has to stay, or 0 if none has to. The last entry of the backup
// before stays too, because it shows that both are of the same history.
func (l *backupLog) keepFrom(first uint64) (uint64, error) {
	if l.storage.diskFilling() {
		return 0, nil
	}
	from, expected, err := l.nextBackup()
	if err != nil {
		return 0, err
	}
	if !expected {
		return 0, nil
	}

	from = max(from, first)
	tooLarge, err := l.logs.Exceeds(l.limit(), from)
	if err != nil {
		return 0, err
	}
	if !tooLarge {
		return from, nil
	}

	// The newer half stays, because it may continue a backup that is being taken.
	_, half, err := l.logs.Within(l.limit(), from)
	if err != nil {
		return 0, err
	}
	last, err := l.logs.LastIndex()
	return last - min(half, last) + 1, err
}

// limit bounds the log even if log-bytes does not, or it would grow for ever once log backups end.
func (l *backupLog) limit() uint64 { return cmp.Or(l.cfg.LogBytes, defaultLogBytes) }

// overdue reports whether the log holds entries up to an index for a backup, but has no room for them any more.
func (l *backupLog) overdue(index uint64) (bool, error) {
	first, err := l.logs.FirstIndex()
	if err != nil {
		return false, err
	}
	if first == 0 || first > index {
		return false, nil
	}

	tooLarge, err := l.logs.Exceeds(l.limit(), first)
	if err != nil {
		return false, err
	}
	if !tooLarge && !l.storage.diskFilling() {
		return false, nil
	}
	_, expected, err := l.nextBackup()
	return expected, err
}

// nextBackup reports whether a log backup is expected, and the earliest entry that it may follow. That is 0
// if it is not known.
func (l *backupLog) nextBackup() (after uint64, expected bool, err error) {
	first, err := l.logs.FirstIndex()
	if err != nil {
		return 0, false, err
	}
	view, err := l.fsm.View()
	if err != nil {
		return 0, false, err
	}
	defer view.Close()

	expected = l.cfg.Backups.TakesLogs()
	now := view.Applied().CommittedAt
	err = view.Acts(assertion.Position{}, func(r assertion.Recorded[*assertion.AuditEvent]) bool {
		if r.Commit.Index < first && r.Commit.At+uint64(logBackupMemory.Seconds()) < now {
			return false
		}
		act := r.Entry
		if !acts.OnOwnBackup(r) || act.Action != string(backup.Log) && act.Action != actKeepLog {
			return true
		}
		after = storedThrough(act)
		expected = true
		return false
	})
	return after, expected, err
}

// storedThrough returns the log index up to which the act of a log backup shows the log to be in a store, or 0.
// The API records a backup before it sends it, and never learns whether it was stored. So its acts
// vouch only for the backup that they continue.
func storedThrough(act *assertion.AuditEvent) uint64 {
	end, continued, found := acts.BackupIndexes(act)
	if !found { // it only asks to keep the log, or an erasure has blanked it
		return 0
	}
	return cmp.Or(continued, end)
}
