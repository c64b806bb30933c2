package recovery

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

const (
	// DamagedLogPrefix begins the name of a folder with a raft log that could not be used.
	DamagedLogPrefix = "damaged-log-"
	// Up to version 0.5, a restore worked beside the data directory. replacedInfix follows the directory's
	// name in that of the old data, and stagingPrefix precedes it in that of an unfinished restore.
	replacedInfix = ".before-restore-"
	stagingPrefix = ".stemedb-restore-"
	// purgedFile holds the Version of the erasures that a retired directory is free of.
	purgedFile = "PURGED"
)

// PurgeRequest says what to erase from data that no node uses.
type PurgeRequest struct {
	Erasures Erasures
	// Room, if not nil, refuses a state for whose copy the disk has no room.
	CheckSpace func(*fsm.FSM) error
	// DiscardDamaged removes the damaged logs and states that cannot be rewritten, instead of naming them.
	DiscardDamaged bool
	// Derived, if not nil, purges the audit and the search index in such a directory.
	Derived func(ctx context.Context, dir string, erasures Erasures) error
}

// PurgeSetAside purges what repairs and restores have left in and beside a data directory,
// which the caller has locked. The error names each folder that may still hold content.
func PurgeSetAside(ctx context.Context, cfg Config, r PurgeRequest) error {
	dir, err := filepath.Abs(cfg.DataDir)
	if err != nil {
		return err
	}
	parent, name := filepath.Split(dir)
	folders, err := withPrefix(parent, name+replacedInfix, regexp.MustCompile(`-[0-9.]+$`).MatchString)
	if errors.Is(err, fs.ErrPermission) { // as below a parent with the mode 711
		cfg.Logger.Warn("data directories that a restore has replaced cannot be looked for", "error", err)
		err = nil
	}
	for _, staging := range []string{stagingPrefix + name, filepath.Join(name, replacementName)} { // of an interrupted restore
		if has(parent, staging) {
			err = errors.Join(err, os.RemoveAll(filepath.Join(parent, staging)))
		}
	}
	replaced, replacedErr := beforeRestores(dir)
	folders = append(folders, replaced...)
	asides, listErr := identity.Asides(dir)
	for _, aside := range asides {
		folders = append(folders, filepath.Join(dir, aside))
	}
	for _, cfg.DataDir = range folders {
		err = errors.Join(err, purge(ctx, cfg, r, raftlog.Unlink))
	}
	return errors.Join(err, replacedErr, listErr)
}

// Purge erases within a retired data directory, and keeps all its other claims. The log is
// merged into the state: the directory can still be exported, backed up or recovered, but
// is no longer a member of its cluster. It may be interrupted and repeated.
//
// Errors: datadir.ErrInUse while a server uses the directory, raftlog.ErrShared.
func Purge(ctx context.Context, cfg Config, r PurgeRequest) error {
	return purge(ctx, cfg, r, raftlog.CheckOwner)
}

// purge is Purge. spareOthers refuses or removes the directory's links to the log of another.
func purge(ctx context.Context, cfg Config, r PurgeRequest, spareOthers func(dir string) error) error {
	marker, version := filepath.Join(cfg.DataDir, purgedFile), r.Erasures.Version()
	if done, err := os.ReadFile(marker); err == nil && string(done) == version {
		return nil
	}
	if _, err := os.Stat(cfg.DataDir); err != nil {
		return err
	}
	if has(cfg.DataDir, movingName) {
		return fmt.Errorf("%s: %w: run it again", cfg.DataDir, ErrInterrupted)
	}
	lock, err := datadir.LockStopped(cfg.DataDir)
	if err != nil {
		return fmt.Errorf("%s cannot be purged now; `stemedb purge` does it as a user who may write there: %w", cfg.DataDir, err)
	}
	if err := spareOthers(cfg.DataDir); err != nil {
		return errors.Join(fmt.Errorf("%s: %w", cfg.DataDir, err), lock.Close())
	}

	if err = purgeData(ctx, &cfg, r); r.DiscardDamaged && errors.Is(err, index.ErrCorrupt) {
		cfg.Logger.Warn("removing damaged data that may hold erased content", "folder", cfg.DataDir, "error", err)
		err = errors.Join(raftlog.Discard(cfg.DataDir), ownfiles.RemoveAll(ownfiles.Disk{}, cfg.statePath()))
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", cfg.DataDir, err)
	}
	if r.Derived != nil {
		err = errors.Join(err, r.Derived(ctx, cfg.DataDir, r.Erasures))
	}
	err = errors.Join(err, acts.Purge(cfg.DataDir, r.Erasures), PurgeSetAside(ctx, cfg, r), unreadable(&cfg, r.DiscardDamaged))
	if err == nil {
		err = datadir.WriteFile(marker, []byte(version))
	}
	return errors.Join(err, lock.Close())
}

func purgeData(ctx context.Context, cfg *Config, r PurgeRequest) (err error) {
	cfg.State.CacheBytes, cfg.State.MemTableBytes = 8<<20, 8<<20 // a node may run in this process
	state, err := cfg.openState()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, state.Close()) }()
	if isPurged(cfg, state, r.Erasures) {
		return nil
	}
	if r.CheckSpace != nil {
		if err := r.CheckSpace(state); err != nil {
			return err
		}
	}
	if err := mergeLog(cfg, state); err != nil {
		return err
	}
	missing, err := r.Erasures.missingIn(state)
	if err != nil {
		return err
	}
	if err := missing.applyByName(ctx, state); err != nil {
		return err
	}
	if _, err := missing.applyWithExpired(ctx, state); err != nil {
		return err
	}
	if err := state.Rewrite(ctx); err != nil {
		return err
	}
	return state.RemoveSnapshots()
}

// isPurged reports whether the node of a directory had purged all erasures itself.
func isPurged(cfg *Config, state *fsm.FSM, erasures Erasures) bool {
	missing, listErr := erasures.missingIn(state)
	due, purged, err := state.PurgeIndexes()
	if listErr != nil || err != nil || len(missing) > 0 || purged < due || !state.Purged() {
		return false
	}
	logs, err := cfg.openLog()
	if err != nil {
		return false
	}
	defer logs.Close()
	return logs.Purged(due)
}

// mergeLog applies the log to the state and removes it. A log that is damaged, or does not
// continue the state, may hold more than could be applied, and is kept in a folder.
func mergeLog(cfg *Config, state *fsm.FSM) error {
	replay, err := newReplay(state, backup.Target{})
	if err != nil {
		return err
	}
	logs, unusable := cfg.openLog()
	if unusable == nil {
		unusable = errors.Join(replay.addAll(logs), replay.flush())
		if past, err := logs.Past(); err != nil || past.Last > replay.last {
			unusable = errors.Join(unusable, err, raftlog.ErrDamaged)
		}
		unusable = errors.Join(unusable, logs.Close())
	} else if !errors.Is(unusable, raftlog.ErrDamaged) {
		return unusable
	}
	if err := state.FlushAhead(0); err != nil {
		return err
	}
	if unusable == nil {
		return raftlog.Remove(cfg.DataDir)
	}
	kept, err := os.MkdirTemp(cfg.DataDir, DamagedLogPrefix)
	if err != nil {
		return err
	}
	cfg.Logger.Warn("a raft log that was set aside cannot be purged", "kept", kept, "error", unusable)
	return raftlog.MoveOut(cfg.DataDir, kept)
}

// RemoveDamaged removes the folder of a damaged log or state, and a log elsewhere to which only that folder links.
func RemoveDamaged(folder string) error {
	if err := raftlog.Unlink(folder); err != nil {
		return err
	}
	if err := raftlog.EmptyPlace(folder); err != nil {
		return err
	}
	return ownfiles.RemoveAll(ownfiles.Disk{}, folder)
}

// unreadable names or discards the damaged parts of a retired directory, which nothing can rewrite.
func unreadable(cfg *Config, discard bool) error {
	logs, logsErr := DamagedLogs(cfg.DataDir)
	states, err := withPrefix(cfg.statePath(), fsm.DamagedPrefix, ownfiles.Inner)
	if errors.Is(err, fs.ErrNotExist) { // the whole state was discarded
		err = nil
	}
	for _, folder := range append(logs, states...) {
		if discard {
			cfg.Logger.Warn("removing damaged data that may hold erased content", "folder", folder)
			err = errors.Join(err, RemoveDamaged(folder))
			continue
		}
		err = errors.Join(err, fmt.Errorf("%s cannot be rewritten and may hold the last copy of other claims: delete it once you can do without it", folder))
	}
	return errors.Join(err, logsErr)
}

// DiscardDamaged removes the damaged logs and states that a data directory keeps. They may hold
// claims that a recovery has lost, and that no erasure can therefore find.
func DiscardDamaged(dir string) error {
	return unreadable(&Config{DataDir: dir, Logger: slog.New(slog.DiscardHandler)}, true)
}

// DamagedLogs returns the paths of the unusable logs that a data directory keeps.
func DamagedLogs(dir string) ([]string, error) {
	return withPrefix(dir, DamagedLogPrefix, ownfiles.AtTop)
}

func withPrefix(dir, prefix string, ours func(name string) bool) (folders []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if e.IsDir() && strings.HasPrefix(e.Name(), prefix) && ours(e.Name()) && !ownfiles.Abandoned(ownfiles.Disk{}, path) {
			folders = append(folders, path)
		}
	}
	return folders, err
}
