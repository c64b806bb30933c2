package fsm

import (
	"errors"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Apply implements raft.FSM.
func (f *FSM) Apply(log *raft.Log) any { return f.ApplyBatch([]*raft.Log{log})[0] }

// StoreConfiguration implements raft.ConfigurationStore. Its presence makes raft
// hand configuration entries to ApplyBatch, where they move the applied index;
// raft keeps the configuration itself. One that is handed over again does not take the
// place of a newer one.
func (f *FSM) StoreConfiguration(index uint64, c raft.Configuration) {
	if known := f.members.Load(); known == nil || known.index <= index {
		f.members.Store(&configuration{index, c})
	}
}

// configuration is a raft configuration with the log index of its entry.
type configuration struct {
	index uint64
	raft.Configuration
}

// Configuration is the newest configuration of the cluster that is known to be
// committed, with its log index; 0 while none is. Raft itself tells only of the
// newest one, committed or not.
func (f *FSM) Configuration() (index uint64, c raft.Configuration) {
	if known := f.members.Load(); known != nil {
		return known.index, known.Configuration
	}
	return 0, raft.Configuration{}
}

// ApplyBatch implements raft.BatchingFSM. It applies the log entries in one index batch, but starts a new batch
// before each entry that continues a background job (a slice, see index/work.go). Raft groups entries differently
// on each node, and the job must read the same keys on all of them. A step of expiry has a batch of its own.
// Each response is a *Response.
func (f *FSM) ApplyBatch(logs []*raft.Log) []any {
	f.applying.Lock()
	defer f.applying.Unlock()
	f.lastFromRaft.Store(logs[len(logs)-1].Index)
	return f.applyAll(logs)
}

// Replay applies committed entries without waiting for raft, which delivers them only after a leader has reported
// the commit index. logs must start no later than the entry after the last applied one, and may omit only entries
// that raft never gives to an FSM. Raft delivers them again, possibly concurrently, and they are then skipped.
func (f *FSM) Replay(logs []*raft.Log) error {
	f.applying.Lock()
	defer f.applying.Unlock()
	f.applyAll(logs)
	return f.serving()
}

func (f *FSM) applyAll(logs []*raft.Log) []any {
	responses := make([]any, len(logs))
	err := errors.Join(f.usable(), f.Incomplete())
	for from, to := 0, 1; err == nil && to <= len(logs); to++ {
		if to < len(logs) && !beginsBatch(logs[to], logs[to-1]) {
			continue
		}
		if err = f.apply(logs[from:to], responses[from:to]); err != nil {
			f.fail(err)
			err = f.Failed()
		}
		from = to
	}
	if err != nil {
		for i, log := range logs {
			responses[i] = &Response{Index: log.Index, Err: err}
		}
	}
	return responses
}

// appliedState is the digest and count after one entry.
type appliedState struct {
	index  uint64
	digest assertion.Hash
	count  uint64
}

func (f *FSM) apply(logs []*raft.Log, responses []any) (err error) {
	batch, err := f.db.NewBatch()
	if err != nil {
		return err
	}
	defer batch.Close()
	before := batch.Expiry()
	var states []appliedState
	var skipped *raft.Log
	for i, log := range logs {
		response := &Response{Index: log.Index}
		responses[i] = response
		if log.Type == raft.LogConfiguration {
			f.StoreConfiguration(log.Index, raft.DecodeConfiguration(log.Data))
		}
		if log.Index <= batch.Applied().Index {
			response.Err = ErrSkipped
			f.replay.skip()
			skipped = log
			continue
		}
		if err := f.applyLogEntry(batch, log, response); err != nil {
			return fmt.Errorf("apply log entry %d: %w", log.Index, err)
		}
		f.replay.apply(log.Index)
		states = append(states, appliedState{log.Index, batch.Digest(), batch.Count()})
	}
	if skipped != nil {
		if err := f.checkSameEntry(skipped); err != nil {
			return err
		}
	}
	if len(states) == 0 {
		return nil
	}
	if err := batch.Commit(); err != nil {
		return err
	}
	f.format.Store(uint32(batch.Format()))
	f.noteWork(batch.Work())
	if after := batch.Expiry(); after.Setting != before.Setting || after.Paused != before.Paused {
		f.expiry.Store(new(after))
		signal(f.expirySignal)
	}
	f.position.publishAll(states)
	return nil
}

// applyLogEntry puts the effect of one raft log entry into the batch.
func (f *FSM) applyLogEntry(batch *index.Batch, log *raft.Log, response *Response) error {
	applied := cluster.Applied{Index: log.Index, Term: log.Term, CommittedAt: batch.Applied().CommittedAt}
	if log.Type != raft.LogCommand { // a configuration: raft's own business
		batch.SetApplied(applied)
		return errors.Join(batch.SetMembers(index.Members{Index: log.Index, Encoded: log.Data}), batch.PutAnnounced(commitOf(applied), log.Term))
	}
	c, err := decodeCommand(log.Data)
	if err != nil {
		return err
	}
	applied.CommittedAt = max(applied.CommittedAt, c.now)
	switch c.kind {
	case commandWrite:
		if response.Results, err = f.applyRecords(batch, c.records, commitOf(applied)); err != nil {
			return err
		}
	case commandClusterInit:
		if err := batch.SetClusterID(c.text); err != nil {
			return err
		}
	case commandFormat:
		if err := batch.RaiseFormat(c.format); err != nil {
			return err
		}
		if c.act != nil {
			_, err = batch.PutAct(c.act, commitOf(applied))
		}
	case commandAnnounce:
		err = batch.Announce(c.act, log.Term)
	case commandSlice:
		batch.SetApplied(applied)
		err = batch.Slice(int(c.steps))
	case commandExpiry:
		batch.SetApplied(applied)
		err = batch.Expire(c.step)
	case commandTermStart:
		err = batch.DropAnnounced(log.Term)
	}
	batch.SetApplied(applied)
	return err
}

// commitOf is the first position in a log entry.
func commitOf(a cluster.Applied) assertion.Commit {
	return assertion.Commit{Position: assertion.Position{Index: a.Index}, At: a.CommittedAt}
}

// applyRecords puts the records of a write command into the batch, beginning at its first position.
//
// Transactions come last. A client may use the log index of one as the condition of its next, so no write that the
// client has not seen may follow it under the same index. Each is a request of its own, so no order is promised.
func (f *FSM) applyRecords(batch *index.Batch, records [][]byte, commit assertion.Commit) ([]cluster.Result, error) {
	results := make([]cluster.Result, len(records))
	for _, transactions := range [...]bool{false, true} {
		for i, record := range records {
			if isTransaction(record) != transactions {
				continue
			}

			result, positions, err := f.applyRecord(batch, record, commit)
			if err != nil {
				return nil, fmt.Errorf("entry %d: %w", i, err)
			}
			results[i] = result
			commit.Offset += uint16(positions)
		}
	}
	return results, nil
}

func isTransaction(record []byte) bool {
	return len(record) > 0 && assertion.Kind(record[0]) == assertion.KindTransaction
}

// applyRecord puts one record of a write command, such as a claim or a vote, into the batch. It returns how many
// offsets of the log entry it has used.
func (f *FSM) applyRecord(batch *index.Batch, record []byte, c assertion.Commit) (r cluster.Result, positions int, err error) {
	if len(record) == 0 {
		return r, 0, fmt.Errorf("%w: an empty entry", errMalformed)
	}
	kind, inner, admission, err := assertion.OpenEntry(record)
	if err != nil {
		return r, 0, err
	}
	if admission.Member != nil && admission.Member.Staged {
		r.Outcome, r.Hash, err = batch.Stage(record, c)
		return r, 1, err
	}
	r, positions, err = store(batch, kind, inner, c, admission)
	if err != nil || admission.Act == nil || !r.Outcome.Stored() {
		return r, positions, err
	}
	more, err := batch.PutActAfter(admission.Act, c, positions)
	return r, positions + more, err
}

// store is the part of applyRecord that stores a record, once that has been separated from its admission.
func store(batch *index.Batch, kind assertion.Kind, record []byte, c assertion.Commit, admission assertion.Admission) (r cluster.Result, positions int, err error) {
	if kind == assertion.KindAssertion {
		r.Outcome, r.Hash, err = batch.AssertRecord(record, c, admission)
		return r, 1, err
	}
	if !kind.Known() || kind == assertion.KindCosignature || kind == assertion.KindAdmitted {
		return r, 0, fmt.Errorf("%w: an entry of the kind %d; it was written by a newer stemedb: upgrade this node", ErrUnknownCommand, kind)
	}
	e, err := assertion.DecodeEntry(kind, record)
	if err != nil {
		return r, 0, err
	}
	if correction, ok := e.(*assertion.Correction); ok {
		r.Hash = correction.Claim.ContentHash()
		r.Outcome, err = batch.Correct(correction, r.Hash, c, admission)
		return r, 1 + len(correction.Supersessions), err
	}
	if t, ok := e.(*assertion.Transaction); ok {
		r.Outcome, r.Hash, err = batch.Transact(t, c)
		return r, len(t.Claims), err
	}
	if decisions, ok := e.(*assertion.Settlements); ok {
		r.Outcome, r.Hash, positions, err = batch.Settle(decisions, c, admission)
		return r, positions, err
	}
	r.Outcome, r.Hash, err = batch.Put(e, record, c, admission)
	return r, 1, err
}

// ReplayStats says which entries a process applied or skipped since it opened
// the state and until it called MarkRecovered.
type ReplayStats struct {
	First, Last uint64 // log indexes of the entries applied; 0 if none was
	Applied     uint64
	Skipped     uint64 // entries handed over again whose effect was there
}

type replayCounter struct {
	mu    sync.Mutex
	done  bool
	stats ReplayStats
}

func (r *replayCounter) apply(index uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.done {
		return
	}
	if r.stats.Applied == 0 {
		r.stats.First = index
	}
	r.stats.Last = index
	r.stats.Applied++
}

func (r *replayCounter) skip() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.done {
		r.stats.Skipped++
	}
}

// MarkRecovered ends the counting of the replay and returns it.
func (f *FSM) MarkRecovered() ReplayStats {
	f.replay.mu.Lock()
	defer f.replay.mu.Unlock()
	f.replay.done = true
	return f.replay.stats
}
