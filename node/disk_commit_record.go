package node

import (
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/raftlog"
)

// commitRecordingFSM records on disk that entries are committed before it applies them, so that a restart knows
// how much to replay.
type commitRecordingFSM struct {
	*fsm.FSM
	committed   *raftlog.Committed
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
	f.committed.Note(logs[len(logs)-1].Index)
	if !f.timed {
		return f.FSM.ApplyBatch(logs)
	}
	now := time.Now()
	responses := f.FSM.ApplyBatch(logs)
	for i, response := range responses {
		responses[i] = timedResponse{response, now}
	}
	return responses
}
