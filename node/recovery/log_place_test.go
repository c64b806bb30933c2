package recovery

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

// oldNodeWith is oldNode with a log of a kind. Its settings name none.
func oldNodeWith(t *testing.T, dir, kind string) Config {
	t.Helper()
	cfg := testConfig(dir)
	cfg.Log = raftlog.Options{Kind: kind, SegmentBytes: 16 << 10}
	logs, err := cfg.openLog()
	succeed(t, err)
	succeed(t, logs.Close())

	oldNode(t, dir)
	cfg.Log.Kind = ""
	return cfg
}

func mustHaveLogOn(t *testing.T, dir, kind, other string) {
	t.Helper()
	there, err := raftlog.KindOf(dir)
	placed := slices.ContainsFunc(raftlog.Files(), func(name string) bool { return raftlog.IsPlace(dir, name) })
	if there != kind || !placed || err != nil || len(remnants.Find(t, other, "reached")) == 0 {
		t.Errorf("the restored log of the kind %q is not on its disk: %v", there, err)
	}
}

func TestARestoreLeavesTheLogOnItsOwnDisk(t *testing.T) {
	path := taken(t, t.TempDir(), history(1, 1), 0, nil)
	logtest.EachPlace(t, func(t *testing.T, kind, dir, other string) {
		cfg := oldNodeWith(t, dir, kind)
		out, err := Restore(t.Context(), cfg, RestoreRequest{Path: path, Replace: true})
		succeed(t, err)
		mustHaveLogOn(t, dir, kind, other)
		if len(remnants.Find(t, other, erasedName)) > 0 || len(remnants.Find(t, out.Replaced, erasedName)) == 0 {
			t.Error("the old log has not moved in with the old data")
		}

		succeed(t, PurgeSetAside(t.Context(), cfg, PurgeRequest{Erasures: anErasure}))
		if files := remnants.Find(t, out.Replaced, erasedName); len(files) > 0 {
			t.Errorf("the name is still in %v", files)
		}

		// A restore that was killed at its very end is repeated.
		succeed(t, os.Mkdir(filepath.Join(dir, stagingName), 0o700))
		_, err = Restore(t.Context(), cfg, RestoreRequest{Path: path})
		succeed(t, err)
		mustHaveLogOn(t, dir, kind, other)

		// A place without a log is no data.
		_, err = SetAside(dir)
		succeed(t, err)
		if again, err := SetAside(dir); again != "" || err != nil {
			t.Errorf("the second time, %q is set aside: %v", again, err)
		}
		_, err = Restore(t.Context(), cfg, RestoreRequest{Path: path})
		succeed(t, err)
		mustHaveLogOn(t, dir, kind, other)
	})
}

func TestANodeThatStartsOverKeepsTheLogsDisk(t *testing.T) {
	logtest.EachPlace(t, func(t *testing.T, kind, dir, other string) {
		cfg := oldNodeWith(t, dir, kind)
		who, err := identity.Open(dir, "", cfg.Logger)
		succeed(t, err)
		folder, err := who.SetAside("a test", cfg.Logger)
		succeed(t, err)

		if len(remnants.Find(t, other, erasedName)) > 0 || len(remnants.Find(t, folder, erasedName)) == 0 || raftlog.NewKind(dir) != kind {
			t.Error("the log has not moved, or its place has")
		}
		if again, err := who.SetAside("a test", cfg.Logger); again != "" || err != nil {
			t.Errorf("the second time, %q is set aside: %v", again, err)
		}
	})
}

func TestDataThatCannotBeSetAsideStaysAsItWas(t *testing.T) {
	path := taken(t, t.TempDir(), history(1, 1), 0, nil)
	logtest.EachPlace(t, func(t *testing.T, kind, dir, other string) {
		cfg := oldNodeWith(t, dir, kind)
		logtest.Bind(t, cfg.statePath(), cfg.statePath()) // the last of its names
		before := namesIn(t, dir)

		_, asideErr := SetAside(dir)
		_, restoreErr := Restore(t.Context(), cfg, RestoreRequest{Path: path, Replace: true})
		for _, err := range []error{asideErr, restoreErr} {
			if err == nil || !strings.Contains(err.Error(), "mount point") {
				t.Errorf("it ends with %v", err)
			}
		}
		if !slices.Equal(namesIn(t, dir), before) || len(remnants.Find(t, other, erasedName)) == 0 {
			t.Errorf("%v are left of %v, or the log is gone", namesIn(t, dir), before)
		}
	})
}

// Version 0.10 moved a link aside, and left the log where it was.
func TestAPurgeFollowsALinkInOldDataUnlessTheNodeUsesItToo(t *testing.T) {
	for _, usedAgain := range []bool{false, true} {
		dir, other := t.TempDir(), logtest.SmallDisk(t, "64m")
		old := filepath.Join(dir, beforeRestorePrefix+"1")
		succeed(t, os.Mkdir(old, 0o700), os.Symlink(other, filepath.Join(old, "raft-wal")), os.WriteFile(filepath.Join(dir, datadir.LockFile), nil, 0o600))
		oldNodeWith(t, old, raftlog.WAL)
		if usedAgain {
			succeed(t, os.Symlink(other, filepath.Join(dir, "raft-wal")))
		}

		succeed(t, PurgeSetAside(t.Context(), testConfig(dir), PurgeRequest{Erasures: anErasure}))
		if files := remnants.Find(t, other, erasedName); (len(files) > 0) != usedAgain || has(old, "raft-wal") {
			t.Errorf("used again %v: the name is in %v, and the old data has %v", usedAgain, files, namesIn(t, old))
		}
	}
}

func TestACommandOnACopyLeavesTheLogOfTheOriginal(t *testing.T) {
	path := taken(t, t.TempDir(), history(1, 1), 0, nil)
	dir, other, copied := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "copy")
	succeed(t, os.Symlink(other, filepath.Join(dir, "raft-wal")))
	oldNodeWith(t, dir, raftlog.WAL)
	succeed(t, exec.Command("cp", "-a", dir, copied).Run())

	cfg := testConfig(copied)
	_, asideErr := SetAside(copied)
	_, restoreErr := Restore(t.Context(), cfg, RestoreRequest{Path: path, Replace: true})
	_, recoverErr := Recover(cfg, true)
	for i, err := range []error{asideErr, restoreErr, recoverErr, Purge(t.Context(), cfg, PurgeRequest{Erasures: anErasure})} {
		if !errors.Is(err, raftlog.ErrShared) {
			t.Errorf("command %d ends with %v", i, err)
		}
	}
	if len(remnants.Find(t, other, erasedName)) == 0 || !slices.Equal(namesIn(t, copied), namesIn(t, dir)) {
		t.Errorf("the log is gone, or the copy has changed: %v", namesIn(t, copied))
	}
}
