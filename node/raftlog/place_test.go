package raftlog

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

var smallSegments = Options{SegmentBytes: 16 << 10}

// putSecret makes a closed log of 20 entries, of which the tenth is the secret.
func putSecret(t *testing.T, dir, kind string) []*raft.Log {
	t.Helper()
	logs, err := Open(dir, Options{Kind: kind, SegmentBytes: smallSegments.SegmentBytes})
	succeed(t, err)

	model := logtest.Entries(1, 20, 1)
	model[9].Data = []byte(secret)
	succeed(t, logs.StoreLogs(model), logs.Close())
	return model
}

func mustOpenAs(t *testing.T, dir string, model []*raft.Log) {
	t.Helper()
	logs, err := Open(dir, smallSegments)
	succeed(t, err)
	logtest.MustBe(t, logs, model)
	succeed(t, logs.Close())
}

func mustBeInPlace(t *testing.T, dir, kind string) {
	t.Helper()
	if there, err := KindOf(dir); there != kind || placeOf(dir, kind) == "" || err != nil {
		t.Fatalf("the log is of the kind %q and in %q: %v", there, placeOf(dir, kind), err)
	}
	if foreign := ownfiles.Foreign(dir); foreign != nil || exists(stagingPath(dir, kind)) {
		t.Errorf("a copy is left, or these count as foreign: %v", foreign)
	}
}

func otherKind(kind string) string { return map[string]string{Bolt: WAL, WAL: Bolt}[kind] }

func TestALogInAPlaceIsRewrittenThere(t *testing.T) {
	logtest.EachPlace(t, func(t *testing.T, kind, dir, other string) {
		model := putSecret(t, dir, "") // the place chooses the kind
		mustBeInPlace(t, dir, kind)
		if kind == Bolt {
			_, _, err := Compact(dir)
			succeed(t, err)
			mustBeInPlace(t, dir, kind)
		}

		for _, to := range []string{otherKind(kind), kind} {
			_, err := Convert(dir, Options{Kind: to, SegmentBytes: smallSegments.SegmentBytes})
			succeed(t, err)
			mustOpenAs(t, dir, model)
			if holdsSecret(t, other) != (to == kind) {
				t.Errorf("after a conversion to %s, the disk holds the log: %v", to, to != kind)
			}
		}

		logs, err := Open(dir, smallSegments)
		succeed(t, err)
		model = append(model, logtest.Entry(21, 1))
		succeed(t, logs.Purge(t.Context(), 10), logs.StoreLog(model[20]), logs.Close())

		mustBeInPlace(t, dir, kind)
		mustOpenAs(t, dir, model[10:])
		if holdsSecret(t, other) {
			t.Error("the disk still holds the secret")
		}
	})
}

func TestACopyThatWasLeftInAPlaceGoesAtTheNextStart(t *testing.T) {
	logtest.EachPlace(t, func(t *testing.T, kind, dir, _ string) {
		model := putSecret(t, dir, kind)
		logs, err := Open(dir, smallSegments)
		succeed(t, err)
		target, err := logs.openCopy()
		succeed(t, err)
		succeed(t, appendMissing(t.Context(), logs, target, 1), target.Close(), logs.Close())

		mustOpenAs(t, dir, model)
		mustBeInPlace(t, dir, kind)
	})
}

func TestAnInterruptedOverwriteIsFinished(t *testing.T) {
	logtest.EachPlace(t, func(t *testing.T, kind, dir, _ string) {
		if kind != Bolt {
			return
		}

		model := putSecret(t, dir, kind)
		for _, written := range []int64{0, 5000} {
			succeed(t, os.Mkdir(convertPath(dir), 0o700), copyFile(boltPath(dir), journalPath(dir)), os.Truncate(boltPath(dir), written))
			if IsVacant(dir, "raft.db") {
				t.Error("the log counts as missing")
			}
			mustOpenAs(t, dir, model)
			mustBeInPlace(t, dir, kind)
		}
	})
}

func TestSegmentsOfAnInterruptedConversionLeaveTheirPlace(t *testing.T) {
	dir, other := t.TempDir(), logtest.SmallDisk(t, "8m")
	succeed(t, os.Symlink(other, walPath(dir)))
	model := putSecret(t, dir, Bolt)

	// The list of segments was not moved in yet, or was moved out already.
	for _, list := range []string{pagesPath(stagingPath(dir, WAL), WAL), walMetaPath(stagingPath(dir, WAL))} {
		succeed(t, copyLogAs(dir, Options{Kind: Bolt}, Options{Kind: WAL, SegmentBytes: smallSegments.SegmentBytes}))
		succeed(t, os.MkdirAll(filepath.Dir(list), 0o700), os.Rename(walMetaPath(other), list))

		mustOpenAs(t, dir, model)
		if holdsSecret(t, other) || !IsVacant(dir, "raft-wal") {
			t.Errorf("with the list in %s, segments stay or the link goes", list)
		}
	}
}

func TestAPurgeDoesNotFillThePlacesDisk(t *testing.T) {
	dir, other := t.TempDir(), logtest.SmallDisk(t, "1m")
	succeed(t, os.Symlink(other, walPath(dir)))
	logs, err := Open(dir, smallSegments)
	succeed(t, err)
	defer logs.Close()

	succeed(t, logs.StoreLogs([]*raft.Log{logtest.Entry(1, 1), {Index: 2, Term: 1, Data: make([]byte, 600<<10)}}))
	if err := logs.Purge(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "make space there") {
		t.Errorf("the purge ends with %v", err)
	}
}

func TestALogMovesOutOfItsPlaceAndAnotherIn(t *testing.T) {
	logtest.EachPlace(t, func(t *testing.T, kind, dir, other string) {
		model := putSecret(t, dir, kind)
		for _, interrupted := range []string{"never", "while copying", "after copying", "while removing"} {
			kept := t.TempDir()
			switch interrupted {
			case "while copying":
				succeed(t, os.WriteFile(boltPath(kept)+compactSuffix, []byte("half"), 0o600))
			case "after copying":
				succeed(t, CopyOutOfPlace(dir, kept))
			case "while removing":
				succeed(t, CopyOutOfPlace(dir, kept), os.RemoveAll(walMetaPath(other)))
			}

			succeed(t, MoveOut(dir, kept), MoveOut(dir, kept))
			if there, err := KindOf(dir); there != "" || err != nil || holdsSecret(t, other) || !vacant(dir, kind) {
				t.Fatalf("interrupted %s: the place is gone or still holds something: %q, %v", interrupted, there, err)
			}
			mustOpenAs(t, kept, model)

			succeed(t, MoveIn(kept, dir))
			mustBeInPlace(t, dir, kind)
			mustOpenAs(t, dir, model)
		}

		succeed(t, Discard(dir))
		if holdsSecret(t, other) || !vacant(dir, kind) {
			t.Error("the place is gone, or the log was not discarded")
		}
	})
}

func TestALinkToALostDiskMakesWayForANewLog(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		dir, kept := t.TempDir(), t.TempDir()
		succeed(t, os.Symlink(filepath.Join(dir, "lost", "log"), logPath(dir, kind)), MoveOut(dir, kept))
		mustOpenAs(t, dir, putSecret(t, dir, kind))
	})
}

func TestRootLeavesALinkedLogToItsUser(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		const user = 4711
		other := logtest.SmallDisk(t, "8m") // which takes root
		dir, target := t.TempDir(), filepath.Join(other, "log")
		if kind == WAL {
			succeed(t, os.Mkdir(target, 0o700), os.Chown(target, user, user))
		}
		succeed(t, os.Symlink(target, logPath(dir, kind)), os.Lchown(logPath(dir, kind), user, user), os.Chown(dir, user, user), os.Chown(other, user, user))

		putSecret(t, dir, kind)
		if roots, err := exec.Command("find", other, "-uid", "0").Output(); len(roots) > 0 || err != nil {
			t.Errorf("these are root's: %s, %v", roots, err)
		}

		// A user's link counts only while it leads to what is that user's.
		succeed(t, os.Chown(target, 0, 0), os.Chown(other, 0, 0), Discard(dir))
		if _, err := os.Lstat(logPath(dir, kind)); !errors.Is(err, os.ErrNotExist) || !holdsSecret(t, other) {
			t.Errorf("root has followed the link to a file of its own: %v", err)
		}
	})
}
