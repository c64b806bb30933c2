package fsm

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/cockroachdb/errors/oserror"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/files/ownfiles/ownfs"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// A database that the disk has damaged is not repaired but built anew, from a snapshot and the log that follows
// it. Damage is noticed only where something is read, so the database may look whole when it is opened again. A
// file in its folder therefore marks it as damaged, and says why.

const (
	condemnedName = "DAMAGED"
	// DamagedPrefix begins the name of a database that was replaced. It stays until the
	// next snapshot is taken: until then it may be the last that has something.
	DamagedPrefix = "damaged-"
)

// ErrIncomplete means that the disk has damaged the state and every snapshot that the log
// leads on from: the state waits for the snapshot of another node.
var ErrIncomplete = errors.New("the disk has damaged the state and its snapshots: it comes from another node")

// Incomplete is ErrIncomplete while the state lacks what the log builds upon.
func (f *FSM) Incomplete() error {
	if f.incomplete.Load() {
		return ErrIncomplete
	}
	return nil
}

// serving says whether there is a state to answer from.
func (f *FSM) serving() error {
	if err := f.Failed(); err != nil {
		return err
	}
	return f.Incomplete()
}

// markDamaged notes that a database is damaged, for the next start. If that cannot be
// written, the next process meets the damage as this one did.
func (f *FSM) markDamaged(number uint64, why error) {
	fs := f.options.FS
	if err := writeFile(fs, fs.PathJoin(f.databases.path(number), condemnedName), []byte(why.Error()+"\n")); err != nil {
		f.log.Error("it was not noted that the database is damaged", "error", err)
	}
}

// checkLive looks at the folder that CURRENT names.
//
// Errors: index.ErrCorrupt.
func (d *databases) checkLive(number uint64) error {
	if _, err := d.fs.Stat(d.path(number)); err != nil {
		return fmt.Errorf("%w: the database folder that CURRENT names is missing: %w", index.ErrCorrupt, err)
	}
	if _, err := d.fs.Stat(d.fs.PathJoin(d.path(number), condemnedName)); err == nil {
		return fmt.Errorf("%w: damage was met in %s before", index.ErrCorrupt, d.path(number))
	}
	return nil
}

// openLive is openIndex for an existing database. It also recognises the kinds of damage that Pebble does not
// report as corruption.
//
// Errors: index.ErrCorrupt.
func (d *databases) openLive(number uint64) (*index.DB, error) {
	db, err := d.openIndex(number)
	if err == nil || errors.Is(err, index.ErrCorrupt) {
		return db, err
	}
	if oserror.IsNotExist(err) {
		return nil, fmt.Errorf("%w: %w", index.ErrCorrupt, err)
	}
	return nil, errors.Join(err, d.verify(d.path(number)))
}

// verify reads the tables of a folder to their ends.
//
// Errors: index.ErrCorrupt.
func (d *databases) verify(dir string) error {
	names, err := d.fs.List(dir)
	for _, name := range names {
		if err == nil && index.IsTable(name) {
			err = index.VerifyTable(d.fs, d.fs.PathJoin(dir, name))
		}
	}
	return err
}

// Rebuild makes a damaged state begin anew at the newest snapshot that is whole, or with
// nothing if there is none. Nobody may have the state open. first is that of the log's
// entries, 0 if it has none. If they do not lead on from there, whole is false: the next
// Open needs Options.Incomplete.
func Rebuild(dir string, o Options, first uint64) (complete bool, err error) {
	o = o.withDefaults()
	d := &databases{fs: o.FS, dir: dir}
	last, err := d.replaceDamaged()
	if err != nil {
		return false, err
	}
	snapshots, err := openSnapshotStore(o.FS, o.FS.PathJoin(dir, snapshotsName), o.Retain, o.Logger)
	if err != nil {
		return false, err
	}
	taken, err := snapshots.List()
	if err != nil {
		return false, err
	}
	begin, reaches := uint64(0), max(first, 1)-1
	if first == 0 && len(taken) > 0 {
		reaches = taken[0].Index
	}
	var unusable []string
	for _, s := range taken {
		_, err := snapshots.read(s.ID)
		if err == nil {
			err = d.verify(o.FS.PathJoin(snapshots.dir, s.ID))
		}
		if err == nil {
			begin = s.Index
			break
		}
		o.Logger.Error("a snapshot is damaged too", "snapshot", s.ID, "error", err)
		unusable = append(unusable, s.ID)
	}
	complete = begin >= reaches
	if complete { // raft is to begin there too
		for _, id := range unusable {
			if err := o.FS.RemoveAll(o.FS.PathJoin(snapshots.dir, id)); err != nil {
				return false, fmt.Errorf("remove the damaged snapshot %s: %w", id, err)
			}
		}
	}
	if err := makeDir(o.FS, d.path(last+1)); err != nil {
		return false, fmt.Errorf("make a new database: %w", err)
	}
	return complete, d.writeCurrent(last + 1)
}

// replaceDamaged renames the databases that are there, and returns the highest number
// that one ever had.
func (d *databases) replaceDamaged() (last uint64, err error) {
	names, err := d.fs.List(d.dir)
	if err != nil {
		return 0, fmt.Errorf("list %s: %w", d.dir, err)
	}
	for _, name := range names {
		kind, number, _ := strings.Cut(name, "-")
		n, err := strconv.ParseUint(number, 10, 64)
		kind += "-"
		if err != nil || kind != databasePrefix && kind != DamagedPrefix {
			continue
		}
		last = max(last, n)
		if kind == databasePrefix {
			if err := ownfs.Over(d.fs).Move(d.path(n), d.fs.PathJoin(d.dir, DamagedPrefix+number)); err != nil {
				return 0, fmt.Errorf("set the damaged database aside: %w", err)
			}
		}
	}
	return last, nil
}

// removeDamaged removes what Rebuild has set aside.
func (d *databases) removeDamaged() error {
	names, err := d.fs.List(d.dir)
	if err != nil {
		return fmt.Errorf("list %s: %w", d.dir, err)
	}
	for _, name := range names {
		if strings.HasPrefix(name, DamagedPrefix) {
			err = errors.Join(err, d.fs.RemoveAll(d.fs.PathJoin(d.dir, name)))
		}
	}
	return err
}

// Verify reads the database and the newest snapshot to their ends, and rests after each
// table for so many times as long as that took. Damage in the database is as final as if a
// read had met it.
//
// Errors: index.ErrCorrupt, ErrDamagedSnapshot if only the snapshot is damaged.
func (f *FSM) Verify(ctx context.Context, rest int) error {
	number := f.live.Load()
	fs, dir := f.options.FS, f.databases.path(number)
	names, err := f.tables()
	if err != nil {
		return fmt.Errorf("verify the state: %w", err)
	}
	for _, name := range names {
		err := runThenPause(ctx, rest, func() error { return index.VerifyTable(fs, fs.PathJoin(dir, name)) })
		if errors.Is(err, index.ErrCorrupt) {
			f.onCorruption(number, err)
		}
		if err != nil && !oserror.IsNotExist(err) { // else it was replaced meanwhile
			return err
		}
	}
	newest, err := f.snapshots.newest()
	if err != nil || newest == nil {
		return err
	}
	_, reader, err := f.snapshots.Open(newest.ID)
	if err != nil {
		return err
	}
	defer reader.Close()
	own := ownSnapshot(reader)
	for _, file := range own.meta.Files {
		if err := runThenPause(ctx, rest, func() error { return verifyTable(fs, own.dir, file.Name) }); err != nil {
			return err
		}
	}
	return nil
}

// tables are the files that the live database rests on, none if it is closed.
func (f *FSM) tables() ([]string, error) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.db == nil {
		return nil, nil
	}
	return f.db.Tables()
}

// runThenPause does some work, and then pauses for a multiple of the time that it took.
func runThenPause(ctx context.Context, rest int, do func() error) error {
	began := time.Now()
	if err := do(); err != nil || rest == 0 {
		return err
	}
	return timing.Sleep(ctx, time.Duration(rest)*time.Since(began))
}
