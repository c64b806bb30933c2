package node

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/sync/convergence"
)

// commitRecordingFSM records on disk that entries are committed before it applies them, so that a restart knows
// how much to replay.
type commitRecordingFSM struct {
	*fsm.FSM
	committed   *raftlog.Committed
	stopwatch   *convergence.Stopwatch
	timed       bool   // responses tell when their entry was committed
	beforeApply func() // nil outside tests
}

var (
	_ raft.BatchingFSM        = commitRecordingFSM{}
	_ raft.ConfigurationStore = commitRecordingFSM{}
)

// Apply implements raft.FSM.
func (f commitRecordingFSM) Apply(log *raft.Log) any { return f.ApplyBatch([]*raft.Log{log})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (f commitRecordingFSM) ApplyBatch(logs []*raft.Log) []any {
	if f.beforeApply != nil {
		f.beforeApply()
	}

	began := time.Now()
	f.committed.Note(logs[len(logs)-1].Index)
	responses := f.FSM.ApplyBatch(logs)
	f.stopwatch.Applied(f.AppliedIndex(), time.Since(began))

	if f.timed {
		for i, response := range responses {
			responses[i] = timedResponse{response, began}
		}
	}
	return responses
}
