package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/node/syncspeed"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// storage opens and closes the data directory, the raft log and the state, and says what condition they and
// their disk are in. Node hands the open stores to the parts that use them.
//
// An entry that was served stays in the log (checkTruncation).
type storage struct {
	*nodeInfo

	divergence interface{ markDiverged(d identity.Divergence) }
	syncs      interface {
		measure(kind syncspeed.Kind, began time.Time)
	}
	silence interface{ diskTroubleChanged(trouble error) }
	life    interface {
		fail(err error)
		requestRestart(reason error)
	}

	// Its own state.
	lock      io.Closer // of the data directory
	files     *disk.Files
	disk      *disk.Watch
	logs      *raftlog.Store
	committed *raftlog.Committed
	fsm       *fsm.FSM
	floor     *floor.Gate   // says whether the state's cluster version is still served
	scrubNow  chan struct{} // has an element when a snapshot is damaged

	removalWaiters atomic.Int32 // see hurryRemovals
}

// lockDirectory takes the data directory for this process, and makes sure that it can be used.
func (st *storage) lockDirectory() (err error) {
	cfg := &st.cfg
	if st.lock, err = datadir.Lock(cfg.DataDir); err != nil {
		return err
	}
	if st.files, err = disk.HoldDir(cfg.DataDir); err != nil {
		return fmt.Errorf("open the data directory: %w", err)
	}
	st.files.BeforeOperation = cfg.BeforeFileOperation
	if recovery.Interrupted(cfg.DataDir) {
		return fmt.Errorf("%w: repeat it, or give another --data-dir than %s", recovery.ErrInterrupted, cfg.DataDir)
	}
	if err := disk.Below(cfg.DataDir).Probe(disk.ProvingBytes); err != nil {
		return fmt.Errorf("the disk of the data directory cannot be written: make space, or repair it: %w", err)
	}
	return raftlog.Claim(cfg.DataDir)
}

// diskFilling reports whether space is too short to keep anything that could be removed.
func (st *storage) diskFilling() bool {
	space := st.disk.View()
	return space.Size > 0 && space.Free/2 < st.cfg.MinFreeDisk
}

// hurryRemovals makes the log remove old entries without pauses, until done is called.
func (st *storage) hurryRemovals() (done func()) {
	st.removalWaiters.Add(1)
	return func() { st.removalWaiters.Add(-1) }
}

// removalUrgent reports whether something waits for the log to remove its old entries: a caller, the disk, or the
// end of the node.
func (st *storage) removalUrgent() bool {
	return st.removalWaiters.Load() > 0 || st.diskFilling() || st.ctx.Err() != nil
}

// snapshotRoom is how large a snapshot this node can take, or nil if that is not known.
func (st *storage) snapshotRoom() *uint64 {
	space := st.disk.View()
	if space.Size == 0 {
		return nil
	}
	return new(catchup.Room(space.Free, st.cfg.MinFreeDisk))
}

// logOptions are the options for this node's log; an empty kind means the one that is there.
func (c *Config) logOptions(kind string) raftlog.Options {
	return raftlog.Options{Kind: kind, NoSync: c.NoFsync, Logger: raftLogger(c.Logger), SegmentBytes: c.LogSegmentBytes}
}

// openLog opens the raft log. Its writes pass through the disk watch.
func (st *storage) openLog() (err error) {
	o := st.cfg.logOptions(st.cfg.LogStore)
	o.CompactPercent = st.cfg.LogCompactPercent
	o.Write = st.disk.Run
	o.AppendSeconds = st.metrics.appendSeconds
	o.Holder = st.files
	o.RemovalUrgent = st.removalUrgent
	st.logs, err = raftlog.Open(st.cfg.DataDir, o)
	if errors.Is(err, raftlog.ErrDamaged) {
		st.metrics.countDamage(damagedLog)
		return &partialDataError{reason: err.Error()}
	}
	return err
}

// dropReplacedLog empties a log that does not lead to the newest snapshot. Raft does that when it
// installs a snapshot, but the process may have been killed before it got that far.
func (st *storage) dropReplacedLog() error {
	snapshot, term, err := st.newestSnapshot()
	if err != nil || snapshot == 0 {
		return err
	}
	first, last, err := st.logs.Bounds()
	if err != nil || last == 0 {
		return err
	}
	var entry raft.Log
	differs := st.logs.GetLog(snapshot, &entry) == nil && entry.Term != term
	if last >= snapshot && !differs {
		return nil
	}
	st.log.Info("removing a raft log that a snapshot has replaced", "first", first, "last", last, "snapshot", snapshot)
	return st.logs.DeleteRange(first, last)
}

// restartIfEntryNeeded reports whether no snapshot covers a damaged entry. In that case it restarts the node,
// which repairs its log.
func (st *storage) restartIfEntryNeeded(entry uint64, damage error) bool {
	st.metrics.countDamage(damagedLog)
	if begins, _, err := st.newestSnapshot(); err == nil && entry <= begins {
		st.log.Warn("the disk has damaged an entry of the raft log that the newest snapshot holds", "error", damage)
		return false
	}
	st.life.requestRestart(damage)
	return true
}

// snapshotDamaged notes that a snapshot is damaged. It returns at once.
func (st *storage) snapshotDamaged(err error) {
	st.metrics.countDamage(damagedSnapshot)
	st.log.Error("the disk has damaged a snapshot: the node takes another one if its state is whole", "error", err)
	select {
	case st.scrubNow <- struct{}{}:
	default:
	}
}

// newestSnapshot returns the index and term of the newest snapshot, or zeros if there is none.
func (st *storage) newestSnapshot() (index, term uint64, err error) {
	taken, err := st.fsm.SnapshotStore().List()
	if err != nil || len(taken) == 0 {
		return 0, 0, err
	}
	return taken[0].Index, taken[0].Term, nil
}

// watchDisk makes the watch over the disk of the data directory.
func (st *storage) watchDisk() *disk.Watch {
	c := disk.Config{Disk: st.cfg.disk, Files: st.files, Timeout: st.cfg.DiskTimeout, Quiet: st.cfg.Alone, MinFree: st.cfg.MinFreeDisk, ByProgram: raftlog.ByProgram, OnTrouble: st.silence.diskTroubleChanged, OnLowSpace: st.diskLowChanged}
	if c.Disk == nil {
		c.Disk = disk.Below(st.cfg.DataDir)
	}
	c.Disk = measuredDisk{c.Disk, st.syncs.measure}
	return disk.New(c)
}

// diskLowChanged tells the log what the node's metrics and answers tell too.
func (st *storage) diskLowChanged(low bool, free uint64) {
	if low {
		st.log.Warn("little space is free on the disk of the data directory: make space, or writes will be refused", "free", free, "min_free_disk", st.cfg.MinFreeDisk)
	} else {
		st.log.Info("enough space is free again on the disk of the data directory", "free", free)
	}
}

// DiskTrouble wraps ErrDisk while the disk of the data directory hangs or fails,
// and ErrDiskSpace while less than MinFreeDisk is free on it; else nil.
func (st *storage) DiskTrouble() error {
	switch seen := st.disk.View(); {
	case seen.Trouble != nil:
		return seen.Trouble
	case seen.Low:
		return fmt.Errorf("%w: %d bytes are free on this node's disk, at least %d are wanted", cluster.ErrDiskSpace, seen.Free, st.cfg.MinFreeDisk)
	default:
		return nil
	}
}

// diskState is the state of this node's disk as the others are told.
func (st *storage) diskState() uint8 {
	switch seen := st.disk.View(); {
	case seen.Trouble != nil:
		return gossip.DiskUnavailable
	case seen.Low:
		return gossip.DiskLow
	default:
		return gossip.DiskOK
	}
}

// diskName is the state of a disk as the API names it.
func diskName(state uint8) string {
	switch state {
	case gossip.DiskOK:
		return "ok"
	case gossip.DiskLow:
		return "low"
	case gossip.DiskUnavailable:
		return "unavailable"
	default:
		return fmt.Sprintf("state %d", state) // of a newer node
	}
}

// PurgeIndex is the last applied log entry that calls for a purge; 0 if there is none, or
// no state to tell.
func (st *storage) PurgeIndex() uint64 {
	due, _, _ := st.fsm.PurgeIndexes()
	return due
}

// stateFailed takes the error with which the state machine has failed.
func (st *storage) stateFailed(err error) {
	if other := (*fsm.Contradiction)(nil); errors.As(err, &other) {
		st.divergence.markDiverged(identity.Divergence{Index: other.Index, Term: other.Own, Reason: other.Error()})
		return
	}
	st.life.fail(err)
}

// checkTruncation refuses that raft removes entries from the end of the log that this node has
// served: it would do that for a leader with another history. After a kill they need not
// be applied yet.
func (st *storage) checkTruncation(from uint64) error {
	if from > max(st.fsm.AppliedIndex(), st.committed.Last()) {
		return nil
	}
	var entry raft.Log
	if err := st.logs.GetLog(from, &entry); err != nil {
		return fmt.Errorf("look at the entry that is to be removed: %w", err)
	}
	st.divergence.markDiverged(identity.Divergence{Index: from, Term: entry.Term, Reason: fmt.Sprintf("the leader's log has another entry %d than the one of term %d that this node has served", from, entry.Term)})
	return fmt.Errorf("entry %d was served and stays in the log: %w", from, cluster.ErrDiverged)
}

// sharesHistory tells whether this node has what another node has at an index, if that
// is known.
func (st *storage) sharesHistory(other transport.HistoryRequest) (same, known bool, err error) {
	if st.fsm.AppliedIndex() < other.Index {
		return false, false, nil
	}
	if other.Term == 0 {
		digest, known := st.fsm.DigestAt(other.Index)
		return known && len(other.Digest) == len(digest) && digest == assertion.Hash(other.Digest), known, nil
	}
	var entry raft.Log
	if st.logs.GetLog(other.Index, &entry) == nil {
		return entry.Term == other.Term, true, nil
	}
	lowest, highest, err := st.fsm.TermsAt(other.Index) // a snapshot has taken its place
	within := lowest <= other.Term && other.Term <= highest
	return within, !within || lowest == highest, err
}

// hungStop is how long a stop waits for what a disk in trouble holds up.
const hungStop = 2 * time.Second

// awaitDisk waits for the rest of a stop. Once the disk is in trouble that has a
// bound: for a while trouble may pass, then refused writes are not repeated any
// more, and a while later the rest is left.
func (st *storage) awaitDisk(rest <-chan error) error {
	if st.disk == nil {
		return <-rest
	}
	for {
		well, unguard := st.disk.Guard(context.Background())
		select {
		case err := <-rest:
			unguard()
			return err
		case <-well.Done():
			unguard()
		}
		if st.files.Lost() != nil { // that does not pass
			st.disk.Stop()
		}
		for range 2 {
			select {
			case err := <-rest:
				return err
			case <-time.After(hungStop):
			}
			if st.disk.Err() == nil {
				break
			}
			if st.disk.Stopped() {
				return fmt.Errorf("stopped without closing the raft log and the state: %w", st.disk.Err())
			}
			st.disk.Stop()
		}
	}
}

// closeStores closes the state and the log, as far as they are open, and then ends the watch over the disk.
func (st *storage) closeStores() error {
	var errs []error
	if st.fsm != nil {
		errs = append(errs, stepError("close the state", st.fsm.Close()))
	}
	if st.logs != nil {
		errs = append(errs, stepError("close the raft log", st.logs.Close()))
	}
	if st.committed != nil {
		errs = append(errs, stepError("close the record of what is committed", st.committed.Close()))
	}
	if st.disk != nil {
		st.disk.Stop()
		st.disk.Wait()
	}
	return errors.Join(errs...)
}

func (st *storage) unlockDirectory() error {
	st.files.Close()
	if st.lock == nil {
		return nil
	}
	return st.lock.Close()
}

// oldDataErr says why this node serves no data, if that is because of the data's cluster version.
func (st *storage) oldDataErr() error {
	if !st.floor.HasOldData() {
		return nil
	}
	return st.floor.Check(st.fsm.Format())
}

// damagedSnapshots has an element when a snapshot was found damaged.
func (st *storage) damagedSnapshots() <-chan struct{} { return st.scrubNow }
