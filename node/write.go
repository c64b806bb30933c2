package node

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
)

// writer takes the writes of the layers above, and finishes what they leave behind: jobs, abandoned stages, and
// audit records that wait for a leader.
type writer struct {
	*nodeInfo
	disk        *disk.Watch
	fsm         *fsm.FSM
	floor       *floor.Gate
	acts        *acts.Recorder
	leaderWatch *broadcast

	consensus *consensusState
	life      interface{ isStopping() bool }
	clock     interface{ unixNow() uint64 }
	proposer  interface {
		propose(ctx context.Context, command []byte) (*fsm.Response, error)
	}
	space     interface{ refusesForSpace() error }
	committer interface {
		write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	}
	reader interface {
		Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	}
}

// Write is Node.Write, which lists the errors.
func (w *writer) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	var needed uint16
	for _, e := range entries {
		needed = max(needed, assertion.FormatOf(e))
	}
	if err := w.catchUpWithFormat(ctx, needed); err != nil {
		return cluster.WriteResult{}, err
	}
	result, err := w.acts.Write(ctx, caller, entries)
	if err == nil {
		w.awaitJobs(ctx, entries, result.Index)
	}
	return result, err
}

// catchUpWithFormat catches up with the leader if this node has not reached the floor, or has not applied
// the cluster version that a write needs. A node that is behind would otherwise refuse what the cluster takes.
func (w *writer) catchUpWithFormat(ctx context.Context, needed uint16) error {
	if w.floor.Reached() && needed <= w.fsm.Format() {
		return nil
	}
	view, err := w.reader.Read(ctx, cluster.Consistency{})
	if err != nil {
		return err
	}
	return view.Close()
}
