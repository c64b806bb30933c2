package recovery

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// offlineWriter applies commands directly to a state that is being restored, as if they were the next entries of
// its log. That is safe because the old log is never continued.
type offlineWriter struct {
	state       *fsm.FSM
	index, term uint64 // of the last entry
	// now dates the entries. Backups of the old cluster up to now may hold what an erasure removes.
	now uint64
}

func newOfflineWriter(state *fsm.FSM) (*offlineWriter, error) {
	at, err := headOf(state)
	return &offlineWriter{state: state, index: at.Index, term: at.Term, now: uint64(time.Now().Unix())}, err
}

func (s *offlineWriter) apply(command []byte) *fsm.Response {
	s.index++
	return s.state.Apply(&raft.Log{Index: s.index, Term: s.term, Type: raft.LogCommand, Data: command}).(*fsm.Response)
}

// raiseFormat does nothing if the state has that cluster version, or a higher one.
func (s *offlineWriter) raiseFormat(format uint16) error {
	if s.state.Format() >= format {
		return nil
	}
	return s.apply(fsm.EncodeFormat(s.now, format)).Err
}

// write appends one record.
func (s *offlineWriter) write(e assertion.Entry) (cluster.Outcome, error) {
	record, err := assertion.AppendEntry(nil, e)
	if err != nil {
		return 0, err
	}
	response := s.apply(fsm.EncodeWrite(s.state.Format(), s.now, [][]byte{record}))
	if response.Err != nil {
		return 0, response.Err
	}
	return response.Results[0].Outcome, nil
}

// finishJobs does all the work that entries have left.
func (s *offlineWriter) finishJobs(ctx context.Context) (err error) {
	for err == nil && s.state.Jobs() > 0 {
		err = errors.Join(s.apply(fsm.EncodeSlice(s.now, index.SliceSteps)).Err, context.Cause(ctx))
	}
	return err
}

// endStages finishes the publications that have begun and discards the open stages, so that an
// erasure finds all that the state holds.
func (s *offlineWriter) endStages(ctx context.Context) error {
	view, err := s.state.View()
	if err != nil {
		return err
	}
	stages, err := view.Unfinished()
	err = errors.Join(err, view.Close())
	for i := 0; i < len(stages) && err == nil; i++ {
		if stages[i].State == cluster.Open {
			_, err = s.write(&assertion.Publication{Stage: stages[i].ID, Action: assertion.Discard})
		}
	}
	if err != nil || len(stages) == 0 {
		return err
	}
	return s.finishJobs(ctx)
}
