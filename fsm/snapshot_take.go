package fsm

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// Snapshot implements raft.FSM: a checkpoint at exactly the applied index. The
// flush before it makes everything up to there durable. ErrReplaying while that is
// not the index that raft would label it with.
func (f *FSM) Snapshot() (raft.FSMSnapshot, error) {
	f.applying.Lock()
	defer f.applying.Unlock()
	if f.Replaying() {
		return nil, fmt.Errorf("%w: entry %d was handed over last, %d is applied", ErrReplaying, f.lastFromRaft.Load(), f.AppliedIndex())
	}
	c, err := f.checkpoint("")
	if err != nil {
		return nil, err
	}
	if err := f.databases.removeDamaged(); err != nil {
		f.log.Warn("a damaged database that was replaced is still there", "error", err)
	}
	return c, nil
}

// StoreSnapshot makes the applied state the newest snapshot without involving raft, which must not be running.
func (f *FSM) StoreSnapshot() error {
	c, err := f.Snapshot()
	if err != nil {
		return fmt.Errorf("take a snapshot: %w", err)
	}
	defer c.Release()
	applied, err := f.stored()
	if err != nil {
		return fmt.Errorf("take a snapshot: %w", err)
	}
	at, members := f.Configuration()
	sink, err := f.snapshots.Create(raft.SnapshotVersionMax, applied.Index, applied.Term, members, at, nil)
	if err == nil {
		err = c.Persist(sink)
	}
	if err != nil {
		return fmt.Errorf("take a snapshot: %w", err)
	}
	return nil
}

// checkpoint takes a checkpoint of the newest applied state. Nothing may be
// written meanwhile.
func (f *FSM) checkpoint(name string) (*checkpoint, error) {
	if err := errors.Join(f.usable(), f.Incomplete()); err != nil {
		return nil, err
	}
	f.seq++
	dir := f.options.FS.PathJoin(f.databases.dir, fmt.Sprintf("%s%s%d", checkpointPrefix, name, f.seq))
	if err := f.options.FS.RemoveAll(dir); err != nil {
		return nil, fmt.Errorf("remove an old checkpoint: %w", err)
	}
	if err := f.db.Checkpoint(dir); err != nil {
		return nil, errors.Join(err, f.options.FS.RemoveAll(dir))
	}
	return &checkpoint{fs: f.options.FS, dir: dir}, nil
}

// checkpoint is a snapshot that waits to be handed to the store, or is copied.
type checkpoint struct {
	fs  vfs.FS
	dir string
}

// Persist implements raft.FSMSnapshot.
func (c *checkpoint) Persist(sink raft.SnapshotSink) error {
	own, ok := sink.(*snapshotSink)
	if !ok {
		return errors.Join(fmt.Errorf("the FSM needs its own snapshot store, not one that makes %T", sink), sink.Cancel())
	}
	if err := own.adopt(c.dir); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot: what was not handed over is removed.
func (c *checkpoint) Release() { _ = c.remove() }

func (c *checkpoint) remove() error {
	if err := c.fs.RemoveAll(c.dir); err != nil {
		return fmt.Errorf("remove a checkpoint: %w", err)
	}
	return nil
}
