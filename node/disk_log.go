package node

import (
	"errors"
	"fmt"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/syncspeed"
	"github.com/stemedb/stemedb/transport"
)

// logCacheSize is how many recent entries stay in memory, so that replication
// does not read them back from disk.
const logCacheSize = 512

// logForRaft is the log as raft sees it. Raft ends the process if it cannot read an entry or store its term.
// Here only raft's goroutine ends instead, while the node stops anyway.
//
// An append or a vote counts only if the log's files still have their names after it
// (TestANodeThatLosesItsFilesTakesNoMoreWrites).
type logForRaft struct {
	*nodeInfo
	*raftlog.Store
	disk    *disk.Watch
	raftNet *transport.RaftTransport

	consensus *consensusState
	life      interface{ requestRestart(reason error) }
	syncs     interface {
		measure(kind syncspeed.Kind, began time.Time)
	}
	keptLog interface {
		removable(first, wanted uint64) uint64
	}
	backupLog interface {
		removable(first, wanted uint64) uint64
	}
	storage interface {
		checkTruncation(from uint64) error
		newestSnapshot() (index, term uint64, err error)
		restartIfEntryNeeded(entry uint64, damage error) bool
	}

	// Its own state.
	membersChanged atomic.Uint64 // log index of the last configuration that this process has appended
}

// StoreLogs implements raft.LogStore. A leader's followers sync a command while it does itself.
func (l *logForRaft) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 1 && entries[0].Type == raft.LogCommand && entries[0].Term == l.consensus.termApplied() && l.consensus.leads() {
		l.raftNet.SendAhead(entries[0])
	}
	for _, entry := range entries {
		if entry.Type == raft.LogConfiguration {
			l.membersChanged.Store(entry.Index)
		}
	}
	defer l.syncs.measure(syncspeed.Append, time.Now())
	if fault := l.cfg.beforeAppend; fault != nil {
		if err := fault(); err != nil {
			return err
		}
	}
	return l.checkFilesExist(l.despiteDamage(func() error { return l.Store.StoreLogs(entries) }))
}

// GetLog implements raft.LogStore. A damaged entry that a snapshot covers counts as removed:
// raft sends the snapshot instead. For any other one the node starts over and repairs its log.
func (l *logForRaft) GetLog(index uint64, entry *raft.Log) error {
	err := l.Store.GetLog(index, entry)
	if !errors.Is(err, raftlog.ErrDamaged) {
		return err
	}
	if !l.storage.restartIfEntryNeeded(index, err) {
		return raft.ErrLogNotFound
	}
	runtime.Goexit()
	return err
}

// DeleteRange implements raft.LogStore. Raft removes only the end of the log when it
// follows a leader whose log differs. Of the start, a leader keeps what its followers need, and
// every node what the next log backup needs.
func (l *logForRaft) DeleteRange(minimum, maximum uint64) error {
	first, last, err := l.Bounds()
	if err != nil {
		return fmt.Errorf("remove entries from the raft log: %w", err)
	}
	var log, snapshot logPosition
	if l.consensus.raftRuns() {
		log, snapshot = l.consensus.logAndSnapshotPositions()
	}
	if minimum == first {
		// Otherwise the leader's entries or its snapshot replace the whole log.
		if maximum < last || snapshot.Index == last && snapshot == log {
			maximum = l.backupLog.removable(first, maximum)
		}
		maximum = l.keptLog.removable(first, maximum)
		if maximum < minimum {
			return nil
		}
	}
	if maximum >= last && (minimum > first || snapshot.Index > 0 && minimum == snapshot.Index+1) {
		if err := l.storage.checkTruncation(minimum); err != nil {
			return err
		}
	}
	// If a snapshot replaces a log that goes as far or further, raft still counts on that log's last
	// entry, and refuses every append until it starts again (hashicorp/raft issue 697).
	outlived := minimum <= first && maximum >= last && first <= snapshot.Index &&
		(snapshot.Index < last || snapshot.Index == log.Index && snapshot.Term != log.Term)
	if err := l.despiteDamage(func() error { return l.remove(minimum, maximum, min(snapshot.Index, last)) }); err != nil {
		return err
	}
	if outlived {
		l.life.requestRestart(fmt.Errorf("a snapshot has replaced entries up to %d that were never committed, and raft still counts on them", last))
	}
	return nil
}

// remove removes entries. The store takes the end of a log in one write, which is long if that is the whole log. So
// the entries before covered, which a snapshot holds, go first. That entry tells dropReplacedLog after a crash
// whether the rest continues the snapshot.
func (l *logForRaft) remove(minimum, maximum, covered uint64) error {
	first, last, err := l.Bounds()
	if err != nil {
		return err
	}

	minimum = max(minimum, first) // an earlier attempt may have removed some
	if minimum > maximum {
		return nil
	}
	if minimum == first && minimum < covered && maximum >= last {
		if err := l.Store.DeleteRange(minimum, covered-1); err != nil {
			return err
		}
		minimum = covered
	}
	return l.Store.DeleteRange(minimum, maximum)
}

// despiteDamage makes a write. If that meets a damaged page of entries that a snapshot covers, it drops those
// entries and writes again. For other damage the node starts over and repairs its log.
func (l *logForRaft) despiteDamage(write func() error) error {
	err := write()
	if !errors.Is(err, raftlog.ErrDamaged) {
		return err
	}
	l.metrics.countDamage(damagedLog)

	covered, _, err := l.storage.newestSnapshot()
	if err == nil {
		err = l.DropDamaged(l.ctx, covered)
	}
	if err == nil {
		err = write()
	}
	if errors.Is(err, raftlog.ErrDamaged) || errors.Is(err, raftlog.ErrReopen) {
		l.life.requestRestart(err)
	}
	return err
}

// Set implements raft.StableStore.
func (l *logForRaft) Set(key, value []byte) error {
	return l.exitIfStopping(l.checkFilesExist(l.Store.Set(key, value)))
}

// SetUint64 implements raft.StableStore.
func (l *logForRaft) SetUint64(key []byte, value uint64) error {
	return l.exitIfStopping(l.checkFilesExist(l.Store.SetUint64(key, value)))
}

// checkFilesExist lets a write count only if its file is still in the data directory afterwards. A
// periodic check would leave a time in which entries are acknowledged that no start will find.
func (l *logForRaft) checkFilesExist(err error) error {
	if err != nil {
		return err
	}
	return l.disk.Confirm()
}

// exitIfStopping ends raft's goroutine if a write has failed while the node stops, as it does for damage. Raft
// would end the whole process.
func (l *logForRaft) exitIfStopping(err error) error {
	if errors.Is(err, raftlog.ErrDamaged) {
		l.life.requestRestart(err)
		runtime.Goexit()
	}
	if err != nil && l.disk.Stopped() {
		runtime.Goexit()
	}
	return err
}

// lastMemberChange is the log index of the last configuration that this process has appended.
func (l *logForRaft) lastMemberChange() uint64 { return l.membersChanged.Load() }
