package recovery

import (
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
)

// replay applies the entries of a log to a state.
type replay struct {
	state  *fsm.FSM
	waits  []*raft.Log
	clock  uint64 // committed_at of the last entry
	target backup.Target
	ended  bool // the target is reached
	last   uint64
	term   uint64 // of the last entry
}

// replayBatch is how many entries are applied at once.
const replayBatch = 512

// newReplay begins behind what a state holds.
func newReplay(state *fsm.FSM, to backup.Target) (*replay, error) {
	at, err := headOf(state)
	return &replay{state: state, clock: at.CommittedAt, target: to, last: at.Index, term: at.Term}, err
}

// add takes the next entry; entries that the state holds already, and those after
// the target, are left out. A log whose entry of the state's index is of another
// term is that of another history.
func (r *replay) add(log *raft.Log) error {
	if !r.ended && log.Index == r.last && log.Term != r.term {
		return fmt.Errorf("%w: entry %d is of term %d in the log, and of term %d in what it is to continue: one of the two holds entries that were never committed", cluster.ErrLogGap, log.Index, log.Term, r.term)
	}
	if r.ended || log.Index <= r.last {
		return nil
	}
	if log.Index != r.last+1 {
		return fmt.Errorf("entry %d of the log follows entry %d", log.Index, r.last)
	}
	at, err := fsm.CommitTime(log, r.clock)
	if err != nil {
		return fmt.Errorf("entry %d of the log: %w", log.Index, err)
	}
	if r.target.Index != 0 && log.Index > r.target.Index || r.target.Time != 0 && at > r.target.Time {
		r.ended = true
		return nil
	}
	r.clock, r.last, r.term = at, log.Index, log.Term
	if log.Type != raft.LogCommand && log.Type != raft.LogConfiguration {
		return nil // raft's own: the state machine never sees them
	}
	r.waits = append(r.waits, log)
	if len(r.waits) < replayBatch {
		return nil
	}
	return r.flush()
}

// flush applies what waits.
func (r *replay) flush() error {
	if len(r.waits) == 0 {
		return nil
	}
	for _, response := range r.state.ApplyBatch(r.waits) {
		if response, ok := response.(*fsm.Response); ok && response.Err != nil {
			return fmt.Errorf("apply entry %d of the log: %w", response.Index, response.Err)
		}
	}
	r.waits = r.waits[:0]
	return nil
}

// addAll takes every entry of a log store from the state's last on.
func (r *replay) addAll(logs raft.LogStore) error {
	if err := raftlog.Each(logs, r.last, r.add); err != nil {
		return err
	}
	return r.flush()
}
