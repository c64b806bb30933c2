package node

import (
	"errors"
	"fmt"
	"runtime"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/syncspeed"
)

// logCacheSize is how many recent entries stay in memory, so that replication
// does not read them back from disk.
const logCacheSize = 512

// logOptions are the options for this node's log; an empty kind means the one that is there.
func (c *Config) logOptions(kind string) raftlog.Options {
	return raftlog.Options{Kind: kind, NoSync: c.NoFsync, Logger: raftLogger(c.Logger), SegmentBytes: c.logSegmentBytes}
}

// openLog opens the raft log. Its writes pass through the disk watch.
func (n *Node) openLog() (err error) {
	o := n.cfg.logOptions(n.cfg.LogStore)
	o.CompactPercent, o.Write, o.AppendSeconds = n.cfg.LogCompactPercent, n.disk.Run, n.metrics.appendSeconds
	o.Holder = n.files
	n.logs, err = raftlog.Open(n.cfg.DataDir, o)
	if errors.Is(err, raftlog.ErrDamaged) {
		n.countDamage(damagedLog)
		return &partialDataError{reason: err.Error()}
	}
	return err
}

// logForRaft is the log as raft sees it. Raft ends the process if it cannot read an entry or
// store its term. Here only raft's goroutine ends instead, while the node stops anyway.
type logForRaft struct {
	*raftlog.Store

	n *Node
}

// StoreLogs implements raft.LogStore. A leader's followers sync a command while it does itself.
func (l logForRaft) StoreLogs(entries []*raft.Log) error {
	if len(entries) == 1 && entries[0].Type == raft.LogCommand && entries[0].Term == l.n.appliedTerm.Load() && l.n.leads() {
		l.n.raftNet.SendAhead(entries[0])
	}
	for _, entry := range entries {
		if entry.Type == raft.LogConfiguration {
			l.n.membersChanged.Store(entry.Index)
		}
	}
	defer l.n.syncs.measure(syncspeed.Append, time.Now())
	if fault := l.n.cfg.beforeAppend; fault != nil {
		if err := fault(); err != nil {
			return err
		}
	}
	return l.checkFilesExist(l.Store.StoreLogs(entries))
}

// GetLog implements raft.LogStore. A damaged entry that a snapshot covers counts as removed:
// raft sends the snapshot instead. For any other one the node starts over and repairs its log.
func (l logForRaft) GetLog(index uint64, entry *raft.Log) error {
	err := l.Store.GetLog(index, entry)
	if !errors.Is(err, raftlog.ErrDamaged) {
		return err
	}
	if !l.n.restartIfEntryNeeded(index, err) {
		return raft.ErrLogNotFound
	}
	runtime.Goexit()
	return err
}

// DeleteRange implements raft.LogStore. Raft removes only the end of the log when it
// follows a leader whose log differs. Of the start, a leader keeps what its followers need.
func (l logForRaft) DeleteRange(minimum, maximum uint64) error {
	first, last, err := l.Bounds()
	if err != nil {
		return fmt.Errorf("remove entries from the raft log: %w", err)
	}
	if minimum == first {
		maximum = l.n.removable(first, maximum)
		if maximum < minimum {
			return nil
		}
	}
	var log, snapshot logPosition
	if l.n.running.Load() != nil {
		log, snapshot = l.n.logAndSnapshotPositions()
	}
	if maximum >= last && (minimum > first || snapshot.Index > 0 && minimum == snapshot.Index+1) {
		if err := l.n.checkTruncation(minimum); err != nil {
			return err
		}
	}
	// If a snapshot replaces a log that goes as far or further, raft still counts on that log's last
	// entry, and refuses every append until it starts again (hashicorp/raft issue 697).
	outlived := minimum <= first && maximum >= last && first <= snapshot.Index &&
		(snapshot.Index < last || snapshot.Index == log.Index && snapshot.Term != log.Term)
	if err := l.Store.DeleteRange(minimum, maximum); err != nil {
		return err
	}
	if outlived {
		l.n.requestRestart(fmt.Errorf("a snapshot has replaced entries up to %d that were never committed, and raft still counts on them", last))
	}
	return nil
}

// dropReplacedLog empties a log that does not lead to the newest snapshot. Raft does that when it
// installs a snapshot, but the process may have been killed before it got that far.
func (n *Node) dropReplacedLog() error {
	snapshot, term, err := n.newestSnapshot()
	if err != nil || snapshot == 0 {
		return err
	}
	first, last, err := n.logs.Bounds()
	if err != nil || last == 0 {
		return err
	}
	var entry raft.Log
	differs := n.logs.GetLog(snapshot, &entry) == nil && entry.Term != term
	if last >= snapshot && !differs {
		return nil
	}
	n.log.Info("removing a raft log that a snapshot has replaced", "first", first, "last", last, "snapshot", snapshot)
	return n.logs.DeleteRange(first, last)
}

// Set implements raft.StableStore.
func (l logForRaft) Set(key, value []byte) error {
	return l.exitIfStopping(l.checkFilesExist(l.Store.Set(key, value)))
}

// SetUint64 implements raft.StableStore.
func (l logForRaft) SetUint64(key []byte, value uint64) error {
	return l.exitIfStopping(l.checkFilesExist(l.Store.SetUint64(key, value)))
}

// checkFilesExist lets a write count only if its file is still in the data directory afterwards. A
// periodic check would leave a time in which entries are acknowledged that no start will find.
func (l logForRaft) checkFilesExist(err error) error {
	if err != nil {
		return err
	}
	return l.n.disk.Confirm()
}

// exitIfStopping ends raft's goroutine if a write has failed while the node stops. Raft would end the whole
// process.
func (l logForRaft) exitIfStopping(err error) error {
	if err != nil && l.n.disk.Stopped() {
		runtime.Goexit()
	}
	return err
}

// restartIfEntryNeeded reports whether no snapshot covers a damaged entry. In that case it restarts the node,
// which repairs its log.
func (n *Node) restartIfEntryNeeded(entry uint64, damage error) bool {
	n.countDamage(damagedLog)
	if begins, _, err := n.newestSnapshot(); err == nil && entry <= begins {
		n.log.Warn("the disk has damaged an entry of the raft log that the newest snapshot holds", "error", damage)
		return false
	}
	n.requestRestart(damage)
	return true
}
