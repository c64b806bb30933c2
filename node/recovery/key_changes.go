package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
)

// KeyChange is a succession or revocation from after the point of a restore, as the old cluster
// recorded it.
type KeyChange assertion.Recorded[assertion.Entry]

// String says in one line what has changed, and when.
func (c KeyChange) String() string {
	what := ""
	switch e := c.Entry.(type) {
	case *assertion.Succession:
		what = fmt.Sprintf("%s is succeeded by %s", e.AgentID, e.Successor)
	case *assertion.Revocation:
		what = fmt.Sprintf("%s is revoked", e.AgentID)
		if e.After != nil && e.Voids == nil {
			what += fmt.Sprintf(", and what it signed after log index %d is void", e.After.Index)
		}
	}
	return fmt.Sprintf("%s (log index %d, %s)", what, c.Commit.Index, time.Unix(int64(c.Commit.At), 0).UTC().Format(time.RFC3339))
}

// Later are the changes of keys from after the point of a restore.
type Later struct {
	// KeyChanges are the revocations and successions of signing keys that were applied, in order.
	KeyChanges []KeyChange
	// APIKeys are the changes of API keys, in order. Each says whether it was applied.
	APIKeys []APIKeyChange
}

// keyHistories are all changes of signing keys and API keys that a state has.
type keyHistories struct {
	signing *assertion.KeyHistory
	api     []APIKeyChange
}

// keySearch looks for the newest histories of keys in the backups of one cluster. Manifests do not
// list them, since released versions would refuse that. So they come from a state that exists only for
// this purpose: that of the newest full backup, with those later log entries that change keys.
type keySearch struct {
	dir     string // of that state
	options fsm.Options
	say     func(string)
	// reached is a log index up to which the restore goes anyway.
	reached uint64
	logs    []backup.Found // in the order of backup.List
	// changes are the entries that change keys, by their index, of the log backups that were read.
	changes map[uint64]*raft.Log
	read    map[string]bool
}

// laterKeys returns the newest histories of keys that the backups of a plan's cluster know, or
// none if they know no more than the restore will. It uses the folder dir for a while. Backups that
// cannot be read are reported, and do not prevent a restore.
func (r *RestoreRequest) laterKeys(ctx context.Context, dir string, o fsm.Options, plan []backup.Found) (none keyHistories, _ error) {
	store, name, err := backup.Locate(r.Path, r.Keys)
	if err != nil {
		return none, err
	}
	last := plan[len(plan)-1]
	s := keySearch{dir: dir, options: o, say: r.Progress, reached: last.Metadata.Index, changes: map[uint64]*raft.Log{}, read: map[string]bool{}}
	if last.Metadata.Kind == backup.Log && (r.Target != backup.Target{} || last.Name != name) {
		s.reached = last.Metadata.FirstIndex - 1
	}
	all, err := backup.List(ctx, store)
	s.warn(err)
	fulls, later := []*backup.Found{nil}, false // without a full backup, the log begins with an empty state
	var otherHistory error
	for _, f := range all {
		switch {
		case f.Err != nil:
			s.warn(fmt.Errorf("%s: %w", f.Path, f.Err))
			continue
		case f.Metadata.ClusterID != last.Metadata.ClusterID:
			continue
		case f.Metadata.Contradicts(last.Metadata):
			otherHistory = fmt.Errorf("backups of another history, such as %s, are left out", f.Path)
			continue
		case f.Metadata.Kind == backup.Log:
			s.logs = append(s.logs, f)
		default:
			fulls = append(fulls, &f)
		}
		later = later || f.Metadata.Index > s.reached
	}
	s.warn(otherHistory)

	for i := len(fulls) - 1; later && i >= 0 && ctx.Err() == nil; i-- {
		keys, err := s.from(ctx, fulls[i])
		if err == nil {
			return keys, errors.Join(os.RemoveAll(dir), context.Cause(ctx))
		}
		s.warn(err)
		if err := os.RemoveAll(dir); err != nil {
			return none, err
		}
	}
	return none, context.Cause(ctx)
}

func (s *keySearch) warn(err error) {
	if err != nil {
		s.say(fmt.Sprintf("warning: later revocations and other changes of signing keys and API keys may be missing, so check them afterwards: %v", err))
	}
}

// from returns the histories that a full backup, which may be nil, and the log backups after it lead to.
func (s *keySearch) from(ctx context.Context, full *backup.Found) (keys keyHistories, err error) {
	begins := uint64(0)
	if full != nil {
		begins = full.Metadata.Index
	}
	entries := s.entriesAfter(ctx, begins)
	if begins <= s.reached && (len(entries) == 0 || entries[len(entries)-1].Index <= s.reached) {
		return keys, nil
	}
	var state *fsm.FSM
	if full == nil {
		state, err = fsm.Open(s.dir, s.options)
	} else {
		s.say("reading the keys of " + full.Path)
		if state, err = fsm.Import(s.dir, s.options, &contextReader{ctx, backup.NewReader(full.FS(), full.Metadata)}); err != nil {
			err = fmt.Errorf("%s: %w", full.Path, err)
		}
	}
	if err != nil {
		return keys, err
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	// The log also holds changes that were refused. Applying it refuses them again.
	if err := state.Replay(entries); err != nil {
		return keys, fmt.Errorf("apply the log backups after log index %d: %w", begins, err)
	}
	view, err := state.View()
	if err != nil {
		return keys, err
	}

	keys.signing = view.Keys()
	keys.api, err = apiKeyChangesIn(view, s.reached)
	return keys, errors.Join(err, view.Close())
}

// entriesAfter returns the entries after a log index that change keys, in order, whatever gaps the
// log backups have.
func (s *keySearch) entriesAfter(ctx context.Context, begins uint64) (entries []*raft.Log) {
	through := begins
	for _, f := range s.logs {
		if f.Metadata.Index <= begins {
			continue
		}
		if f.Metadata.FirstIndex > max(through, s.reached)+1 {
			s.warn(fmt.Errorf("no usable backup holds the log entries %d to %d", through+1, f.Metadata.FirstIndex-1))
		}
		through = f.Metadata.Index
		if s.read[f.Name] {
			continue
		}
		s.read[f.Name] = true
		err := backup.Entries(f.FS(), f.Metadata, func(e backup.Entry) error {
			if raft.LogType(e.Type) == raft.LogCommand && fsm.ChangesKeys(e.Data) {
				s.changes[e.Index] = &raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogCommand, Data: e.Data}
			}
			return ctx.Err()
		})
		if err != nil && ctx.Err() == nil {
			s.warn(fmt.Errorf("%s: %w", f.Path, err))
		}
	}
	for _, at := range slices.Sorted(maps.Keys(s.changes)) {
		if at > begins {
			entries = append(entries, s.changes[at])
		}
	}
	return entries
}

// applyKeyChanges appends the changes of a history that a restored state lacks to that state, and
// returns them. It does nothing if the request skips them.
func (r *RestoreRequest) applyKeyChanges(ctx context.Context, state *fsm.FSM, later *assertion.KeyHistory) (applied []KeyChange, err error) {
	if r.SkipKeyChanges {
		return nil, nil
	}

	log, err := newOfflineWriter(state)
	if err != nil {
		return nil, err
	}
	points := movedPoints{end: assertion.EndOf(log.index)}
	for _, change := range later.Changes() {
		if change.Commit.Compare(points.end) <= 0 {
			continue
		}
		entry := change.Entry
		if v, ok := entry.(*assertion.Revocation); ok && v.After != nil && v.Voids == nil { // with a list, the point is not of this log
			moved := *v
			moved.After = new(assertion.LogPoint(points.of(assertion.Position(*v.After))))
			entry = &moved
		}
		if change.Authority != "" {
			entry = &assertion.Admitted{Entry: entry, Admission: assertion.Admission{Authority: change.Authority}}
		}
		if err := errors.Join(log.raiseFormat(fsm.FormatVersion), context.Cause(ctx)); err != nil {
			return nil, err
		}
		outcome, err := log.write(entry)
		if err == nil && outcome != cluster.Created && outcome != cluster.Exists {
			err = fmt.Errorf("it is refused as %v: restore with --skip-key-changes, and repeat the changes by hand", outcome)
		}
		if err != nil {
			return nil, fmt.Errorf("apply that the signing key %s: %w", KeyChange(change), err)
		}
		points.old, points.now = append(points.old, change.Commit.Position), append(points.now, assertion.EndOf(log.index))
		applied = append(applied, KeyChange(change))
	}
	if len(applied) > 0 { // so that the restored nodes begin with their sums
		if err := log.finishJobs(ctx); err != nil {
			return nil, fmt.Errorf("count the claims of the changed signing keys again: %w", err)
		}
	}
	return applied, nil
}

// AsRecorded returns a revocation of a restored state with the point that it had in the old log, if it
// is one of the later changes. Another cluster knows a revocation by that point. With a moved one, it
// would take the short list of an early backup for a correction, and let void records count again.
func AsRecorded(v *assertion.Revocation, later []KeyChange) *assertion.Revocation {
	for _, c := range slices.Backward(later) {
		if old, ok := c.Entry.(*assertion.Revocation); ok && old.AgentID == v.AgentID && old.Timestamp == v.Timestamp && (old.After == nil) == (v.After == nil) {
			recorded := *old
			recorded.After = cmp.Or(old.After, (*assertion.LogPoint)(&c.Commit.Position))
			return &recorded
		}
	}
	return v
}

// movedPoints translates points of the old log into the restored one. The two agree up to end. Behind
// it the restored log has only the later key changes, at other positions than they had.
type movedPoints struct {
	end      assertion.Position
	old, now []assertion.Position
}

// of returns the point that has the same records behind it. A succession that a thief signed after the
// old point must lie behind the new one too, or the thief's key would inherit the name.
func (m *movedPoints) of(point assertion.Position) assertion.Position {
	if point.Compare(m.end) <= 0 {
		return point
	}
	for i, old := range slices.Backward(m.old) {
		if old.Compare(point) <= 0 {
			return m.now[i]
		}
	}
	return m.end
}
