package fsm

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// rewrite gives the files of a folder whose names have a beginning or an end in common
// other contents, or none if change is nil. Other names of the same file, as snapshots
// have them, keep theirs.
func rewrite(t *testing.T, dir, prefix, suffix string, change func([]byte) []byte) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(dir, prefix+"*"+suffix))
	if err != nil || len(paths) == 0 {
		t.Fatalf("%s*%s in %s: %v, %v", prefix, suffix, dir, paths, err)
	}
	for _, path := range paths {
		raw, err := os.ReadFile(path)
		if err == nil {
			err = os.Remove(path)
		}
		if err == nil && change != nil {
			err = os.WriteFile(path, change(raw), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func flipMiddle(raw []byte) []byte {
	raw[len(raw)/2] ^= 0x10
	return raw
}

// flipEarly damages the first record of a manifest. Damage in a later one can pass for a write that
// a crash has torn, so that the snapshot replaces the database without keeping it as damaged.
func flipEarly(raw []byte) []byte {
	raw[16] ^= 0x10
	return raw
}

// stateDamages are what a disk can do to the live database alone.
var stateDamages = map[string]func(t *testing.T, dir string){
	"flipped":          func(t *testing.T, dir string) { rewrite(t, filepath.Join(dir, "db-1"), "", ".sst", flipMiddle) },
	"truncated":        func(t *testing.T, dir string) { rewrite(t, filepath.Join(dir, "db-1"), "", ".sst", truncate) },
	"a table missing":  func(t *testing.T, dir string) { rewrite(t, filepath.Join(dir, "db-1"), "", ".sst", nil) },
	"manifest flipped": func(t *testing.T, dir string) { rewrite(t, filepath.Join(dir, "db-1"), "MANIFEST", "", flipEarly) },
	"manifest missing": func(t *testing.T, dir string) { rewrite(t, filepath.Join(dir, "db-1"), "MANIFEST", "", nil) },
	"folder missing": func(t *testing.T, dir string) {
		if err := os.RemoveAll(filepath.Join(dir, "db-1")); err != nil {
			t.Fatal(err)
		}
	},
	"CURRENT missing": func(t *testing.T, dir string) { rewrite(t, dir, currentName, "", nil) },
	"CURRENT flipped": func(t *testing.T, dir string) { rewrite(t, dir, currentName, "", flipMiddle) },
}

// rebuilding opens a state as a node does: it builds it anew if it is damaged, or turns
// out to be when it is read. first is that of the log's entries.
func rebuilding(t *testing.T, dir string, first uint64) *FSM {
	t.Helper()
	o := small(vfs.Default)
	for range 3 {
		f, err := Open(dir, o)
		if err == nil {
			err = f.databases.verify(f.databases.path(f.databases.number))
			for errors.Is(err, os.ErrNotExist) { // a compaction has removed a table meanwhile
				err = f.databases.verify(f.databases.path(f.databases.number))
			}
			if err == nil {
				return f
			}
			f.onCorruption(f.databases.number, err) // as a reader does
			mustClose(t, f)
		}
		if !errors.Is(err, index.ErrCorrupt) {
			t.Fatalf("the damage is not called by its name: %v", err)
		}
		complete, err := Rebuild(dir, o, first)
		if err != nil {
			t.Fatal(err)
		}
		o.Incomplete = !complete
	}
	t.Fatal("the state is never whole")
	return nil
}

// A state that the disk has damaged is that of the newest snapshot at the next start,
// and the log leads on from there. What was damaged stays until that is in a snapshot.
func TestADamagedStateIsBuiltAnew(t *testing.T) {
	suite.SlowRace(t)
	logs := testLog(t, 120)
	want := outlines(t, logs)
	for name, damage := range stateDamages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			f := mustOpen(t, dir, small(vfs.Default))
			feed(t, f, logs[:90], 20)
			taken := mustSnapshot(t, f)
			feed(t, f, logs[90:], 20)
			mustClose(t, f)
			damage(t, dir)
			f = rebuilding(t, dir, logs[60].Index)
			defer mustClose(t, f)
			if got := outlineOf(f); got != want[taken.Index] {
				t.Errorf("the state is %+v, want that of the snapshot, %+v", got, want[taken.Index])
			}
			feed(t, f, logs, 20)
			if got := outlineOf(f); got != want[logs[len(logs)-1].Index] {
				t.Errorf("the log leads to %+v", got)
			}
			kept := func() []string {
				found, _ := filepath.Glob(filepath.Join(dir, DamagedPrefix+"*"))
				return found
			}
			if len(kept()) == 0 && !strings.Contains(name, "folder missing") {
				t.Error("the damaged database is gone before there is another snapshot")
			}
			mustSnapshot(t, f)
			if left := kept(); len(left) > 0 {
				t.Errorf("%v is left", left)
			}
		})
	}
}

// Where the snapshot shares the damage, the state serves nothing until one of another
// node is installed.
func TestAStateWithoutAnIntactSnapshotWaitsForOneOfAnotherNode(t *testing.T) {
	logs := testLog(t, 400)
	leader := mustOpen(t, "leader", small(vfs.NewMem()))
	defer mustClose(t, leader)
	feed(t, leader, logs, 20)
	meta, stream := streamOf(t, leader)
	dir := t.TempDir()
	f := mustOpen(t, dir, small(vfs.Default))
	feed(t, f, logs[:300], 20)
	taken := mustSnapshot(t, f)
	mustClose(t, f)
	rewrite(t, filepath.Join(dir, "db-1"), "", ".sst", flipMiddle)
	rewrite(t, filepath.Join(dir, snapshotsName, taken.ID), "", ".sst", flipMiddle)

	f = rebuilding(t, dir, logs[200].Index)
	defer mustClose(t, f)
	if err := f.Incomplete(); !errors.Is(err, ErrIncomplete) {
		t.Fatalf("the state is taken for whole: %v", err)
	}
	if _, err := f.View(); !errors.Is(err, ErrIncomplete) {
		t.Errorf("a view: %v", err)
	}
	if r := f.Apply(logs[310]).(*Response); !errors.Is(r.Err, ErrIncomplete) || f.Failed() != nil {
		t.Errorf("an entry was applied to nothing: %v, %v", r.Err, f.Failed())
	}
	if _, err := f.Snapshot(); !errors.Is(err, ErrIncomplete) {
		t.Errorf("a snapshot: %v", err)
	}
	if listed, err := f.SnapshotStore().List(); err != nil || len(listed) != 1 || listed[0].Index != taken.Index {
		t.Errorf("raft is told of %v, %v: its log begins with the snapshot", listed, err)
	}
	if err := install(f, meta, stream); err != nil {
		t.Fatal(err)
	}
	if f.Incomplete() != nil || outlineOf(f) != outlineOf(leader) {
		t.Errorf("the state is %+v, %v; want %+v", outlineOf(f), f.Incomplete(), outlineOf(leader))
	}
}

// A log that has everything needs no snapshot: raft begins with its first entry.
func TestADamagedStateIsBuiltOfTheLogAlone(t *testing.T) {
	logs := testLog(t, 100)
	want := outlines(t, logs)
	dir := t.TempDir()
	f := mustOpen(t, dir, small(vfs.Default))
	feed(t, f, logs, 20)
	taken := mustSnapshot(t, f)
	mustClose(t, f)
	rewrite(t, filepath.Join(dir, "db-1"), "", ".sst", flipMiddle)
	rewrite(t, filepath.Join(dir, snapshotsName, taken.ID), "", ".sst", flipMiddle)
	f = rebuilding(t, dir, 1)
	defer mustClose(t, f)
	replayFrom(t, f, logs)
	if got := outlineOf(f); got != want[logs[len(logs)-1].Index] {
		t.Errorf("the log leads to %+v", got)
	}
}

// A table that is still being written is no damage.
func TestVerifyLooksAtWhatIsWrittenWhole(t *testing.T) {
	dir := t.TempDir()
	f := mustOpen(t, dir, small(vfs.Default))
	defer mustClose(t, f)
	feed(t, f, testLog(t, 100), 20)
	mustSnapshot(t, f)
	if err := os.WriteFile(filepath.Join(dir, "db-1", "999999.sst"), []byte("the begin"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := f.Verify(t.Context(), 0); err != nil {
		t.Error(err)
	}
	if tables, err := f.tables(); err != nil || len(tables) == 0 {
		t.Errorf("verified nothing: %v", err)
	}
}

// A damaged snapshot is not sent, whatever of it is damaged, and the node is told.
func TestADamagedSnapshotIsNotSent(t *testing.T) {
	for _, c := range []struct {
		name, prefix, suffix string
		change               func([]byte) []byte
	}{{"flipped", "", ".sst", flipMiddle}, {"truncated", "", ".sst", truncate}, {"missing", "", ".sst", nil}, {"manifest", "MANIFEST", "", flipMiddle}} {
		t.Run(c.name, func(t *testing.T) {
			dir, o := t.TempDir(), small(vfs.Default)
			var told []error
			o.OnDamagedSnapshot = func(err error) { told = append(told, err) }
			f := mustOpen(t, dir, o)
			defer mustClose(t, f)
			feed(t, f, testLog(t, 100), 20)
			taken := mustSnapshot(t, f)
			if err := f.Verify(t.Context(), 0); err != nil {
				t.Fatalf("before any damage: %v", err)
			}
			rewrite(t, filepath.Join(dir, snapshotsName, taken.ID), c.prefix, c.suffix, c.change)
			_, reader, err := f.SnapshotStore().Open(taken.ID)
			if err == nil {
				_, err = io.ReadAll(reader)
				if err := reader.Close(); err != nil {
					t.Error(err)
				}
			}
			if !errors.Is(err, ErrDamagedSnapshot) || len(told) == 0 {
				t.Errorf("damage is sent: %v, told %v", err, told)
			}
			if err := f.Verify(t.Context(), 0); !errors.Is(err, ErrDamagedSnapshot) || f.Failed() != nil {
				t.Errorf("a look at all data: %v, %v", err, f.Failed())
			}
		})
	}
}
