package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// A log that is damaged, missing or does not belong to the state is replaced. The state takes
// what can still be read of it, its files move into a folder, and a new cluster begins after the
// state. From before the move until the very end, the identity says that this has begun.

// ErrUnfinished means that the replacement of a log was interrupted.
var ErrUnfinished = errors.New("a recovery of this data directory was interrupted")

// reasonFile says why a log was replaced. It is written once the whole log is in its folder.
const reasonFile = "REASON"

// ReplaceLog is Recover for a node without peers whose start has found a reason not to use its
// log, or an unfinished recovery. It tells warn what may be missing before it finishes, so a kill
// can repeat the warning but not lose it.
//
// Errors: datadir.ErrInUse while a server uses the directory.
func ReplaceLog(cfg Config, reason string, warn func(warning string) error) (r Report, err error) {
	data, err := openWithoutLog(cfg)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	if r.Address, err = cfg.soleAddress("recover"); err != nil {
		r.Address = cfg.ClusterAddr // without a port: the node corrects its address once it has one
	}
	if err := r.inspect(data); err != nil {
		return r, err
	}
	r.lost = cmp.Or(r.lost, reason)
	return r, r.recover(data, warn)
}

// examineLog opens the log if it can, and notes why it cannot be used, if that is so. It calls
// take with the entries after the state, as far as they can be read and continue it.
func (r *Report) examineLog(data *stoppedNode, state backup.Metadata, snapshot uint64, take func(*raft.Log) error) (err error) {
	r.reached = raftlog.LastCommitted(data.DataDir)
	if data.logs == nil {
		data.Log.Salvage = true
		if data.logs, err = data.openLog(); err != nil {
			return r.damaged(err)
		}
	}
	if endLost, damage := data.logs.Damage(); endLost {
		r.lost = cmp.Or(r.lost, damage.Error())
	}

	first, last, err := data.logs.Bounds()
	if err != nil {
		return r.damaged(err)
	}
	past, err := data.logs.Past()
	if err != nil {
		return err
	}
	r.reached = max(last, past.Last, past.Committed)
	member, err := data.logs.Member()
	if err := r.damaged(err); err != nil {
		return err
	}
	owner, err := identity.StateOwner(data.DataDir)
	if err != nil {
		return err
	}
	if member != "" && owner != "" && member != owner && state.Index > 0 {
		r.lost = "the raft log and the state come from different copies"
		return nil
	}
	if first > max(state.Index, snapshot)+1 {
		r.lost = fmt.Sprintf("the raft log begins with entry %d, and the state ends at %d", first, state.Index)
		return nil
	}
	for at := max(first, min(snapshot+1, state.Index), 1); at <= last; at++ {
		entry := new(raft.Log)
		switch err := data.logs.GetLog(at, entry); {
		case err != nil:
			if err := r.damaged(err); err != nil || at > state.Index {
				return err
			}
		case at == state.Index && entry.Term != state.Term:
			r.lost = "the raft log and the state have different histories"
			return nil
		case at > state.Index:
			if err := take(entry); err != nil {
				return err
			}
		}
	}
	if has, had := max(last, snapshot), max(r.reached, state.Index); has < had {
		r.lost = cmp.Or(r.lost, fmt.Sprintf("the raft log ends with entry %d, and had %d", has, had))
	}
	if who := data.who.Get(); max(last, state.Index) == 0 && who.ClusterID != "" && !who.Newcomer {
		r.lost = cmp.Or(r.lost, "the raft log is lost")
	}
	_, err = data.logs.Get([]byte(raftlog.KeyVote))
	return r.damaged(err)
}

// damaged notes damage of the log as a reason to replace it, and returns other errors.
func (r *Report) damaged(err error) error {
	if !errors.Is(err, raftlog.ErrDamaged) {
		return err
	}
	r.lost = cmp.Or(r.lost, err.Error())
	return nil
}

// replaceLog leaves the data directory with a new, empty log.
func (r *Report) replaceLog(data *stoppedNode) error {
	if data.who.Get().Recovery == (identity.Recovery{}) {
		if err := r.salvage(data); err != nil {
			return err
		}
	}
	begun := data.who.Get().Recovery
	r.Warning, r.Kept = begun.Warning, filepath.Join(data.DataDir, begun.Folder)
	if logs := data.logs; logs != nil {
		data.logs = nil
		if err := logs.Close(); err != nil {
			return err
		}
	}
	if err := keepLog(data.DataDir, r.Kept, begun.Warning); err != nil {
		return fmt.Errorf("move the raft log to %s: %w", r.Kept, err)
	}
	var err error
	data.Log.Kind = cmp.Or(data.Log.Kind, raftlog.KindOfRemains(r.Kept)) // the service's settings may name it
	if data.logs, err = data.openLog(); err != nil || data.state.AppliedIndex() == 0 {
		return err
	}

	kept, err := headOf(data.state)
	if err != nil {
		return err
	}
	r.Applied, r.LastIndex, r.LastTerm = kept.Index, kept.Index, kept.Term
	if err := r.skipIndexes(data); err != nil {
		return err
	}

	erasures, err := lostErasures(data)
	if err != nil {
		return err
	}
	if err := errors.Join(erasures.applyTo(context.Background(), data.state), data.state.FlushAhead(0)); err != nil {
		return err
	}
	if begun.Purged > 0 { // so that no purge removes the kept log for an old erasure
		err = data.logs.SetPurged(begun.Purged)
	}
	return errors.Join(err, data.logs.Set([]byte(raftlog.KeyMember), []byte(identity.NewMember(r.NodeID))))
}

// lostErasures are those that the node had listed, and that were lost with the end of its log.
func lostErasures(data *stoppedNode) (Erasures, error) {
	saved, err := savedErasures(data.DataDir)
	if err != nil {
		data.Logger.Error("erasures in the lost part of the log cannot be applied again", "error", err)
	}
	return saved.missingIn(data.state)
}

// salvage applies what can be read of the log, and notes that its replacement has begun.
func (r *Report) salvage(data *stoppedNode) error {
	if err := data.state.Verify(context.Background(), 0); err != nil && !errors.Is(err, fsm.ErrDamagedSnapshot) {
		return fmt.Errorf("%s, and the state is damaged too: %w: restore a backup", r.lost, err)
	}
	at, err := headOf(data.state)
	if err != nil {
		return err
	}
	log, err := newReplay(data.state, backup.Target{})
	if err != nil {
		return err
	}
	if err := errors.Join(r.examineLog(data, at, at.Index, log.add), log.flush(), data.state.FlushAhead(0)); err != nil {
		return err
	}
	if at, err = headOf(data.state); err != nil {
		return err
	}
	if at.Index == 0 && hadState(data) {
		return fmt.Errorf("%s, and the state is lost too: restore a backup into another folder, and keep %s", r.lost, data.DataDir)
	}
	begun := identity.Recovery{Folder: DamagedLogPrefix + time.Now().UTC().Format("20060102T150405.000Z")}
	begun.Warning = fmt.Sprintf("%s was recovered under a new cluster id, because its log could not be used (%s). %s What is left of the log is kept in %s.",
		data.DataDir, r.lost, missing(at, r.reached, log.last), begun.Folder)
	due, _, err := data.state.PurgeIndexes()
	if err != nil {
		return err
	}
	return data.who.Change(func(i *identity.Identity) {
		if data.logs != nil && data.logs.Purged(due) || data.logs == nil && i.LogPurged >= due {
			begun.Purged = due
		}
		i.Recovery = begun
	})
}

// hadState reports whether a state that is empty has held something on the disk before.
func hadState(data *stoppedNode) bool {
	damaged, _ := withPrefix(data.statePath(), fsm.DamagedPrefix, ownfiles.Inner) // it was just opened
	if data.logs != nil {
		if first, _, _ := data.logs.Bounds(); first > 1 {
			return true
		}
	}
	return len(damaged) > 0
}

// missing says what a state may lack, given how far its log once reached and how far it was read.
func missing(state backup.Metadata, reached, read uint64) string {
	if state.CommittedAt == 0 {
		return "Everything that was written to it may be missing."
	}
	text := fmt.Sprintf("It holds what was written up to %s (log index %d), and later writes may be missing",
		time.Unix(int64(state.CommittedAt), 0).UTC().Format(time.RFC3339), state.Index)
	if reached > read {
		return fmt.Sprintf("%s: the log once reached index %d.", text, reached)
	}
	return text + ", although none is known."
}

// keepLog moves the log into a folder. If it is there already, the log in its place is the new
// one of an attempt that was interrupted, and is removed.
func keepLog(dir, folder, reason string) error {
	if _, unfinished := os.Stat(filepath.Join(folder, reasonFile)); unfinished == nil {
		return raftlog.Discard(dir)
	}
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if err := raftlog.MoveOut(dir, folder); err != nil {
		return err
	}
	return datadir.WriteFile(filepath.Join(folder, reasonFile), []byte(reason+"\n"))
}
