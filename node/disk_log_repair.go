package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
)

// A log with damaged entries must not be taken for a shorter log, because the member has acknowledged them.
// Entries that the state has applied are not needed once there is a snapshot of it. Any other damaged entry is cut
// off with all that follows, and the member records a logDeficit until it has got them from a leader again.

// logInspection says which entries the log has, and which of them the disk has damaged.
type logInspection struct {
	snapshotIndex uint64      // last entry of the newest snapshot
	first, last   uint64      // entries that the log has
	applied       uint64      // last entry that the state holds
	end           logPosition // last entry that is whole
	formerLast    uint64      // last entry that was there once
	members       raft.Configuration

	damage             error  // nil if every entry is whole
	lastLostApplied    uint64 // last lost entry that the state holds, 0 if none is
	firstLostUnapplied uint64 // first lost one that it does not, 0 if there is none
	mayBeTruncated     bool   // more may have been there
}

// lose notes that entries are lost.
func (e *logInspection) lose(from, to uint64, damage error) {
	if from > to {
		return
	}
	e.damage = errors.Join(e.damage, damage)
	if from <= e.applied {
		e.lastLostApplied = min(to, e.applied)
	}
	if to > e.applied && e.firstLostUnapplied == 0 {
		e.firstLostUnapplied = max(from, e.applied+1)
	}
}

// logRepair repairs the raft log once, before raft starts.
//
// A damaged entry is neither sent nor taken for the end of the log. If the log is cut off at the damage, the
// member lacks the rest and must catch up before it votes.
type logRepair struct {
	*nodeInfo
	logs *raftlog.Store
	fsm  *fsm.FSM

	storage interface {
		newestSnapshot() (index, term uint64, err error)
	}
	gate interface{ recordLogDeficit(d logDeficit) error }
}

// examineLog reads the entries that raft is about to read. The state is open.
func (r *logRepair) examineLog() (e *logInspection, err error) {
	e = &logInspection{applied: r.fsm.AppliedIndex()}
	_, e.members = r.fsm.Configuration()
	if e.snapshotIndex, _, err = r.storage.newestSnapshot(); err != nil {
		return nil, err
	}
	if e.first, e.last, err = r.logs.Bounds(); err != nil {
		return nil, fmt.Errorf("read the raft log: %w", err)
	}
	if e.first > 0 {
		e.lose(e.snapshotIndex+1, e.first-1, fmt.Errorf("it begins with entry %d, and no snapshot leads up to that", e.first))
	}
	for at := min(max(e.snapshotIndex+1, e.first), e.last); at <= e.last && at > 0; at++ { // raft reads the last one in any case
		var entry raft.Log
		err := r.logs.GetLog(at, &entry)
		if errors.Is(err, raftlog.ErrDamaged) {
			e.lose(at, at, err)
			continue
		}
		if err != nil {
			return nil, fmt.Errorf("read the raft log: %w", err)
		}
		e.end = logPosition{entry.Term, at}
		if entry.Type != raft.LogConfiguration {
			continue
		}
		e.members = raft.DecodeConfiguration(entry.Data)
		if at <= e.applied { // an earlier version did not keep it in the state
			r.fsm.StoreConfiguration(at, e.members)
		}
	}
	past, err := r.logs.Past()
	if err != nil {
		return nil, err
	}
	r.examineEnd(e, past)
	return e, nil
}

// examineEnd finds out whether the log went on once.
func (r *logRepair) examineEnd(e *logInspection, past raftlog.Past) {
	has := max(e.last, e.snapshotIndex)
	e.formerLast = max(has, past.Last)
	e.mayBeTruncated = past.Behind
	if past.Torn && e.applied > has { // the last append was not interrupted: it was applied, as far as it went
		e.formerLast = max(e.formerLast, e.applied)
		e.mayBeTruncated = true
	}
	if e.last > 0 && e.applied <= has && !r.cfg.NoFsync {
		e.formerLast = max(e.formerLast, past.Committed)
	}
	e.lose(has+1, e.formerLast, fmt.Errorf("%w: it ends with entry %d, and had %d", raftlog.ErrDamaged, has, e.formerLast))
}

// repairLog makes the log one that raft can go on with.
func (r *logRepair) repairLog() error {
	if err := r.dropDamagedPages(); err != nil {
		return err
	}
	e, err := r.examineLog()
	if err != nil {
		return err
	}
	if r.cfg.Alone && e.damage != nil {
		return &partialDataError{reason: firstLine(e.damage), peers: len(e.members.Servers) > 1}
	}
	if e.firstLostUnapplied > 0 {
		if alone, err := r.votesAlone(e.members); alone || err != nil {
			return errors.Join(err, fmt.Errorf("entries from %d on, which no other node has, cannot be read: %w: restore the newest backup into another data directory and keep this one, "+
				"or go on without them: `stemedb recover --data-dir %s --yes`", e.firstLostUnapplied, e.damage, r.cfg.DataDir))
		}
	}
	if e.damage != nil {
		r.metrics.countDamage(damagedLog)
	}
	if err := r.repairVote(e.end.Term); err != nil {
		return err
	}
	if e.lastLostApplied > 0 {
		if err := r.beginAfterState(e); err != nil {
			return err
		}
	}
	if e.firstLostUnapplied > 0 {
		err = r.cutLog(e)
	} else if e.mayBeTruncated {
		err = r.gate.recordLogDeficit(logDeficit{Position: e.end, Leader: true, Why: "the disk may have lost the last write to the raft log"})
	}
	if err != nil {
		return err
	}
	return r.logs.DropRemoved() // last, because only the recorded deficit remembers the loss after it
}

// dropDamagedPages makes a log writable whose damaged pages have only entries that a snapshot or the state holds.
// If it is only the state, examineLog finds that they are missing.
func (r *logRepair) dropDamagedPages() error {
	if _, damage := r.logs.Damage(); damage == nil {
		return nil
	}
	r.metrics.countDamage(damagedLog)

	snapshot, _, err := r.storage.newestSnapshot()
	if err != nil {
		return err
	}
	err = r.logs.DropDamaged(context.Background(), max(snapshot, r.fsm.AppliedIndex()))
	if errors.Is(err, raftlog.ErrDamaged) {
		return &partialDataError{reason: firstLine(err)}
	}
	return err
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}

// beginAfterState makes a snapshot of the state what the log begins after, so that the
// entries which are lost are not needed.
func (r *logRepair) beginAfterState(e *logInspection) error {
	if at, _ := r.fsm.Configuration(); at == 0 {
		return &partialDataError{reason: fmt.Sprintf("entries up to %d of the raft log are lost, and no other part says who the members are: %v", e.lastLostApplied, e.damage)}
	}
	if err := r.fsm.StoreSnapshot(); err != nil {
		return err
	}
	gone := e.lastLostApplied
	if e.last <= e.applied { // nothing may come before a gap
		gone = e.last
	}
	if e.first > 0 && gone >= e.first {
		if err := r.logs.DeleteRange(e.first, gone); err != nil {
			return fmt.Errorf("remove damaged entries from the raft log: %w", err)
		}
	}
	r.log.Warn("the raft log begins anew after a snapshot of the state, which holds the entries that are lost", "lost_up_to", e.lastLostApplied, "snapshot", e.applied, "error", e.damage)
	return nil
}

// votesAlone tells whether this member is the only voter: nobody else can lead.
func (r *logRepair) votesAlone(members raft.Configuration) (bool, error) {
	own, err := r.logs.Member()
	own = cmp.Or(own, r.id)
	for _, s := range members.Servers {
		if s.Suffrage == raft.Voter && string(s.ID) != own {
			return false, err
		}
	}
	return len(members.Servers) > 0, err
}

// cutLog cuts the log off where it is damaged. What it was is kept.
func (r *logRepair) cutLog(e *logInspection) error {
	kept := filepath.Join(r.cfg.DataDir, recovery.DamagedLogPrefix+time.Now().UTC().Format("20060102T150405.000Z"))
	if err := r.logs.CopyTo(kept); err != nil {
		return err
	}
	why := fmt.Sprintf("the disk has damaged its log from entry %d on; what is left of it is in %s", e.firstLostUnapplied, kept)
	if err := r.gate.recordLogDeficit(logDeficit{Position: logPosition{e.end.Term, e.formerLast}, Leader: true, Why: why}); err != nil {
		return err
	}
	if from := max(e.firstLostUnapplied, e.first); from <= e.last {
		if err := r.logs.DeleteRange(from, e.last); err != nil {
			return fmt.Errorf("cut the raft log off where it is damaged: %w", err)
		}
	}
	r.log.Error("the raft log was cut off where the disk has damaged it", "from", e.firstLostUnapplied, "to", e.formerLast, "kept", kept, "error", e.damage)
	return nil
}

// repairVote makes this member go on in a term in which it has not voted if the disk has
// damaged its term or vote, or may have lost the last one. last is the term of the log's
// last entry.
func (r *logRepair) repairVote(last uint64) error {
	term, damage, err := r.logs.RepairVote(last)
	if damage != nil {
		r.metrics.countDamage(damagedLog)
	}
	if errors.Is(err, raftlog.ErrDamaged) {
		return &partialDataError{reason: err.Error()}
	}
	if term > 0 {
		r.log.Warn("the disk has damaged raft's term or vote, or may have: the node goes on in a later term", "term", term, "error", damage)
	}
	return err
}
