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
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/raftlog"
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
	// Point is the last log index that came from the backups.
	Point uint64
	// KeyChanges are the revocations and successions of signing keys that were applied, in order.
	KeyChanges []KeyChange
	// APIKeys are the changes of API keys, in order. Each says whether it was applied.
	APIKeys []APIKeyChange
}

// keyHistories are all changes of signing keys and API keys that a state has.
type keyHistories struct {
	signing *assertion.KeyHistory
	api     []APIKeyChange
	// lacking says that some backup reaches further than these histories are known without a hole.
	lacking bool
}

// keySearch looks for the newest histories of keys in the backups and the data of one cluster. Manifests do not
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
	// read has, for each log backup that was read, whether it was sound.
	read map[string]bool
	// known is the log index up to which no change is missing, and newest the last one of any backup.
	known, newest uint64
}

// merge adds what another state knows beyond this. Of two histories of a key, the longer one counts, or the one that
// ends with its revocation.
func (h *keyHistories) merge(other keyHistories) {
	if len(other.signing.Changes()) > len(h.signing.Changes()) {
		h.signing = other.signing
	}

	own, others := changesByKey(h.api), changesByKey(other.api)
	for id, changes := range others {
		known := own[id]
		revoked := len(known) > 0 && known[len(known)-1].Key.Revoked
		if !revoked && (len(changes) > len(known) || len(changes) == len(known) && changes[len(changes)-1].Key.Revoked) {
			own[id] = changes
		}
	}

	h.api = nil
	for _, id := range slices.Sorted(maps.Keys(own)) {
		h.api = append(h.api, own[id]...)
	}
}

// laterKeys returns the newest histories of keys that the restored cluster's backups and former data know. It uses the
// folder of cfg's state for a while. What cannot be read is reported.
func (r *RestoreRequest) laterKeys(ctx context.Context, cfg *Config, b *backups, former []formerNode) (keyHistories, error) {
	last := b.last()
	s := keySearch{dir: cfg.statePath(), options: cfg.State, say: r.Progress, reached: last.Metadata.Index, changes: map[uint64]*raft.Log{}, read: map[string]bool{}}
	if last.Metadata.Kind == backup.Log && (r.Target != backup.Target{} || last.Name != b.chosen) {
		s.reached = last.Metadata.FirstIndex - 1
	}

	keys, err := s.inBackups(ctx, b)
	if err != nil {
		return keys, err
	}

	for _, n := range former {
		own := n.clusterID() == b.clusterID()
		if !own && n.lastCommitted() <= last.Metadata.Index { // which cannot have been restored from this cluster
			continue
		}

		found, err := s.inFormerNode(*cfg, n, b.clusterID())
		if err != nil {
			s.warn(fmt.Errorf("%s: %w", n[0], err))
		} else if own {
			s.known = max(s.known, n.lastCommitted())
		}
		if !own { // its revocations of signing keys name points of another log
			found.signing = nil
		}
		keys.merge(found)

		if err := os.RemoveAll(s.dir); err != nil {
			return keys, err
		}
	}

	keys.lacking = s.known < s.newest
	return keys, context.Cause(ctx)
}

// inFormerNode returns the histories in a node's state and log, if the node is of a cluster or was restored from it.
// With an error it returns those that could be read.
func (s *keySearch) inFormerNode(cfg Config, n formerNode, clusterID string) (keys keyHistories, err error) {
	state, err := s.forkState(cfg, n)
	if err != nil {
		return keys, err
	}
	defer func() { err = errors.Join(err, state.Close()) }()

	descends := slices.ContainsFunc(state.SkippedRanges(), func(skipped cluster.SkippedRange) bool { return skipped.ClusterID == clusterID })
	if n.clusterID() != clusterID && !descends {
		return keys, nil
	}

	entries, logErr := keyEntries(cfg, n, state.AppliedIndex())
	keys, err = s.histories(state, entries)
	return keys, errors.Join(err, logErr)
}

// forkState copies a node's state into the search's folder, so that the node's data stays usable.
func (s *keySearch) forkState(cfg Config, n formerNode) (_ *fsm.FSM, err error) {
	cfg.DataDir = n.folderWith(datadir.StateFolder)
	if cfg.DataDir == "" {
		return fsm.Open(s.dir, s.options)
	}

	s.say("reading the keys of " + cfg.DataDir)
	state, err := cfg.openState()
	if err != nil {
		return nil, err
	}
	defer state.Close() // nothing was written to it

	whole, err := state.Copy(0)
	if err != nil {
		return nil, err
	}
	defer whole.Close() // the next opening removes what is left

	return whole.Fork(s.dir, s.options)
}

// keyEntries returns the entries of a node's log after an index that change keys, as far as it can be read.
func keyEntries(cfg Config, n formerNode, after uint64) (entries []*raft.Log, _ error) {
	cfg.DataDir, _ = n.log()
	if cfg.DataDir == "" {
		return nil, nil
	}

	logs, err := cfg.openLog()
	if err != nil {
		return nil, err
	}
	err = raftlog.Each(logs, after+1, func(entry *raft.Log) error {
		if entry.Type == raft.LogCommand && fsm.ChangesKeys(entry.Data) {
			entries = append(entries, entry)
		}
		return nil
	})
	return entries, errors.Join(err, logs.Close())
}

// inBackups returns the newest histories that the backups of the restored cluster know, or none if they know no
// more than the restore will.
func (s *keySearch) inBackups(ctx context.Context, b *backups) (none keyHistories, _ error) {
	last := b.last()
	s.warn(b.listErr)
	s.known = s.reached
	fulls := []*backup.Found{nil} // without a full backup, the log begins with an empty state
	var otherHistory error
	for _, f := range b.beside {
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
		s.newest = max(s.newest, f.Metadata.Index)
	}
	s.warn(otherHistory)

	for i := len(fulls) - 1; s.newest > s.reached && i >= 0 && ctx.Err() == nil; i-- {
		keys, err := s.from(ctx, fulls[i])
		if err == nil {
			return keys, errors.Join(os.RemoveAll(s.dir), context.Cause(ctx))
		}
		s.warn(err)
		s.known = s.reached
		if err := os.RemoveAll(s.dir); err != nil {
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
	return s.histories(state, entries)
}

// histories applies log entries to a state, and returns its histories. The log also holds changes that were refused.
// Applying it refuses them again.
func (s *keySearch) histories(state *fsm.FSM, entries []*raft.Log) (keys keyHistories, _ error) {
	begins := state.AppliedIndex()
	if err := state.Replay(entries); err != nil {
		return keys, fmt.Errorf("apply the log after index %d: %w", begins, err)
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
	s.known = max(begins, s.reached)
	for _, f := range s.logs {
		if f.Metadata.Index <= begins {
			continue
		}
		if f.Metadata.FirstIndex > max(through, s.reached)+1 {
			s.warn(fmt.Errorf("no usable backup holds the log entries %d to %d", through+1, f.Metadata.FirstIndex-1))
		}
		through = f.Metadata.Index
		if s.readLog(ctx, f) && f.Metadata.FirstIndex <= s.known+1 {
			s.known = max(s.known, f.Metadata.Index)
		}
	}
	for _, at := range slices.Sorted(maps.Keys(s.changes)) {
		if at > begins {
			entries = append(entries, s.changes[at])
		}
	}
	return entries
}

// readLog notes the entries of a log backup that change keys, once, and reports whether it is sound.
func (s *keySearch) readLog(ctx context.Context, f backup.Found) bool {
	if sound, read := s.read[f.Name]; read {
		return sound
	}

	err := backup.Entries(f.FS(), f.Metadata, func(e backup.Entry) error {
		if raft.LogType(e.Type) == raft.LogCommand && fsm.ChangesKeys(e.Data) {
			s.changes[e.Index] = &raft.Log{Index: e.Index, Term: e.Term, Type: raft.LogCommand, Data: e.Data}
		}
		return ctx.Err()
	})
	if err != nil && ctx.Err() == nil {
		s.warn(fmt.Errorf("%s: %w", f.Path, err))
	}

	s.read[f.Name] = err == nil
	return err == nil
}

// applyKeyChanges appends the changes of a history from after the restored point to a state, and
// returns them. It does nothing if the request skips them.
func (r *RestoreRequest) applyKeyChanges(ctx context.Context, state *fsm.FSM, point uint64, later *assertion.KeyHistory) (applied []KeyChange, err error) {
	if r.SkipKeyChanges {
		return nil, nil
	}

	log, err := newOfflineWriter(state)
	if err != nil {
		return nil, err
	}
	points := movedPoints{end: assertion.EndOf(point)}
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
