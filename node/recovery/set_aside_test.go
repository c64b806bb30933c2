package recovery

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func namesIn(t *testing.T, dir string) []string {
	t.Helper()
	names, err := ownfiles.Disk{}.List(dir)
	succeed(t, err)
	return names
}

const erasedName = "zyxwquorv"

var (
	anErasure = Erasures{{ID: "e", Reason: "r", Names: []assertion.NameHash{assertion.HashName(erasedName)}}}
	// oldNames are what oldNode makes of its own.
	oldNames = []string{"aside-1", erasuresFile, identity.FileName, "raft.db", "state"}
)

// oldNode makes a data directory with a claim on erasedName, and with a foreign file.
func oldNode(t *testing.T, dir string) Config {
	t.Helper()
	cfg := testConfig(dir)
	claim := claimtest.Claim(1)
	claim.Subject = erasedName
	record, recordErr := assertion.AppendEntry(nil, claim)
	state, stateErr := cfg.openState()
	logs, logErr := cfg.openLog()
	_, err := identity.Create(dir, identity.Identity{NodeID: "old", ClusterID: "c1"})
	succeed(t, recordErr, stateErr, logErr, err)
	succeed(t, logs.StoreLogs(append(history(1), &raft.Log{Index: 2, Term: 1, Data: fsm.EncodeWrite(1, 1000, [][]byte{record})})), logs.Close(), state.Close())
	succeed(t, anErasure.Save(dir), os.Mkdir(filepath.Join(dir, "aside-1"), 0o700))
	succeed(t, os.WriteFile(filepath.Join(dir, "notes"), nil, 0o600), os.WriteFile(filepath.Join(dir, datadir.LockFile), nil, 0o600))
	return cfg
}

// mustKeepOldNode checks that all of an oldNode is in one folder that raises no alert, and that nothing lies beside the directory.
func mustKeepOldNode(t *testing.T, dir string) {
	t.Helper()
	folders, err := beforeRestores(dir)
	asides, asidesErr := identity.Asides(dir)
	succeed(t, err, asidesErr)
	if len(folders) != 1 || len(asides) > 0 || Interrupted(dir) || !slices.Equal(ownfiles.Foreign(dir), []string{filepath.Join(dir, "notes")}) {
		t.Fatalf("the data directory holds %v", namesIn(t, dir))
	}
	if slices.ContainsFunc(oldNames, func(name string) bool { return !has(folders[0], name) }) || len(namesIn(t, filepath.Dir(dir))) != 1 {
		t.Errorf("%v were kept, and the parent holds %v", namesIn(t, folders[0]), namesIn(t, filepath.Dir(dir)))
	}
}

func TestEitherCommandFinishesAnInterruptedMove(t *testing.T) {
	path := taken(t, t.TempDir(), history(1, 1), 0, nil)
	for moved := range len(oldNames) + 1 {
		for _, setAsideFirst := range []bool{true, false} {
			dir := filepath.Join(t.TempDir(), "data")
			cfg := oldNode(t, dir)
			before, err := os.Stat(dir)
			succeed(t, err, os.MkdirAll(filepath.Join(dir, replacementName, "state"), 0o700))
			for _, name := range oldNames[:moved] {
				succeed(t, os.MkdirAll(filepath.Join(dir, movingName), 0o700), os.Rename(filepath.Join(dir, name), filepath.Join(dir, movingName, name)))
			}
			if Interrupted(dir) != (moved > 0) {
				t.Errorf("after %d moves, Interrupted is %v", moved, Interrupted(dir))
			}
			for i := 0; setAsideFirst && i < 2; i++ {
				folder, err := SetAside(dir)
				if err != nil || (folder == "") != (i > 0) || CheckMayFound(dir) == nil {
					t.Fatalf("after %d moves, run %d gives %q and %v, and leaves %v", moved, i, folder, err, namesIn(t, dir))
				}
				mustKeepOldNode(t, dir)
			}

			cfg.Log.Kind = ""
			out, err := Restore(t.Context(), cfg, RestoreRequest{Path: path, Replace: !setAsideFirst})
			kind, kindErr := raftlog.KindOf(dir)
			after, statErr := os.Stat(dir)
			succeed(t, err, kindErr, statErr, CheckMayFound(dir))
			mustKeepOldNode(t, dir)
			if out.NodeID != "old" || out.Erasures != 1 || kind != raftlog.Bolt {
				t.Errorf("after %d moves, the name, erasure or log store of the old node is forgotten: %+v with %s", moved, out, kind)
			}
			if out.Point != 2 || out.CommittedAt > 1001 {
				t.Errorf("the later erasure has moved the point that the restore reports: %+v", out)
			}
			if !os.SameFile(before, after) {
				t.Error("the data directory was replaced, which a mount point does not allow")
			}
		}
	}
}

func TestSetAsideRefusesAllButAStoppedNode(t *testing.T) {
	dir := t.TempDir()
	if _, err := SetAside(filepath.Join(dir, "mistyped")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: %v", err)
	}
	succeed(t, os.Mkdir(filepath.Join(dir, "local"), 0o700))
	if _, err := SetAside(dir); err == nil || len(namesIn(t, dir)) != 1 {
		t.Errorf("another program's directory: %v, and it holds %v", err, namesIn(t, dir))
	}
	lock, err := datadir.Lock(dir)
	succeed(t, err)
	defer lock.Close()
	if _, err := SetAside(dir); !errors.Is(err, datadir.ErrInUse) || CheckMayFound(dir) != nil {
		t.Errorf("a running node: %v", err)
	}
}

func TestErasuresReachAllThatRestoresHaveLeft(t *testing.T) {
	parent := t.TempDir()
	dir := filepath.Join(parent, "data")
	for range 2 {
		oldNode(t, dir)
		_, err := SetAside(dir)
		succeed(t, err)
	}
	for _, left := range []string{"data/restore.new", "data.before-restore-20260102-030405.000", ".stemedb-restore-data"} {
		oldNode(t, filepath.Join(parent, left))
	}
	if files := remnants.Find(t, parent, erasedName); len(files) != 5 {
		t.Fatalf("at first the name is in %v", files)
	}
	succeed(t, PurgeSetAside(t.Context(), testConfig(dir), PurgeRequest{Erasures: anErasure}))
	if files := remnants.Find(t, parent, erasedName); len(files) > 0 {
		t.Errorf("the name is still in %v", files)
	}
}

func TestDataThatWasPutBackIsNotTakenForAnUnfinishedRestore(t *testing.T) {
	dir := t.TempDir()
	cfg := oldNode(t, dir)
	succeed(t, os.WriteFile(filepath.Join(dir, datadir.KeyFile), nil, 0o600), os.Mkdir(filepath.Join(dir, stagingName), 0o700))
	before := namesIn(t, dir)
	_, asideErr := SetAside(dir)
	_, restoreErr := Restore(t.Context(), cfg, RestoreRequest{Path: taken(t, t.TempDir(), history(1, 1), 0, nil), Replace: true})
	if !errors.Is(asideErr, ErrNotEmpty) || !errors.Is(restoreErr, ErrNotEmpty) || !slices.Equal(namesIn(t, dir), before) {
		t.Errorf("set-aside says %v, restore says %v, and %v are left of %v", asideErr, restoreErr, namesIn(t, dir), before)
	}
}
