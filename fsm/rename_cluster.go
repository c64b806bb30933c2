package fsm

import (
	"errors"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// RenameCluster makes the state that of another cluster, outside the log. It is
// for a recovery, on a node that does not run: the others get the name with the
// snapshot that follows. format is the least cluster version that it writes from then
// on, members are who it consists of: those that the log named are of the old one.
func (f *FSM) RenameCluster(id string, format uint16, members raft.Configuration) error {
	f.applying.Lock()
	defer f.applying.Unlock()
	if err := f.usable(); err != nil {
		return err
	}
	batch, err := f.db.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()
	at := batch.Applied().Index
	err = errors.Join(batch.RenameCluster(id), batch.RaiseFormat(format), batch.SetMembers(index.Members{Index: at, Encoded: raft.EncodeConfiguration(members)}))
	if err != nil {
		return err
	}
	if err := batch.Commit(); err != nil {
		return err
	}
	f.StoreConfiguration(at, members)
	f.format.Store(uint32(batch.Format()))
	f.expiry.Store(new(batch.Expiry()))
	return nil
}

// SkipTo makes the log continue after a higher index, outside the log; see index.Batch.SkipTo. Like RenameCluster it
// is for a node that does not run, and a snapshot must follow.
func (f *FSM) SkipTo(start uint64, clusterID string) error {
	f.applying.Lock()
	defer f.applying.Unlock()
	if err := f.usable(); err != nil {
		return err
	}

	batch, err := f.db.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()

	if err := batch.SkipTo(start, clusterID); err != nil {
		return err
	}
	if err := batch.Commit(); err != nil {
		return err
	}

	f.lastFromRaft.Store(start)
	return f.publishStored()
}

// SkippedRanges are those of the applied state. It never waits.
func (f *FSM) SkippedRanges() cluster.SkippedRanges {
	if skipped := f.skipped.Load(); skipped != nil {
		return *skipped
	}
	return nil
}
