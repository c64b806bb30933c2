package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

// linkedTo returns a new data directory whose log of a kind is in another folder.
func linkedTo(t *testing.T, other, kind string) string {
	t.Helper()
	dir := t.TempDir()
	if kind == Bolt {
		other = boltPath(other)
	}
	succeed(t, os.Symlink(other, logPath(dir, kind)))
	return dir
}

func TestWhoOwnsALinkedLog(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		other := t.TempDir()
		dir, copied := linkedTo(t, other, kind), linkedTo(t, other, kind)
		mustOwn := func(when, owner string) {
			t.Helper()
			for _, asked := range []string{copied, dir} {
				if err := CheckOwner(asked); asked == owner && err != nil || asked != owner && !errors.Is(err, ErrShared) {
					t.Errorf("%s, %s: %v", when, asked, err)
				}
			}
		}

		succeed(t, Claim(dir))
		mustOwn("without a log", dir)
		model := putSecret(t, dir, kind)
		mustOwn("with a log", dir)

		succeed(t, os.Rename(dir, dir+"-renamed"))
		dir += "-renamed"
		mustOwn("after a rename", dir)

		record := ownerPath(dir, kind)
		succeed(t, os.Remove(record))
		mustOwn("after version 0.10", "")
		succeed(t, os.WriteFile(record, []byte(dir+"\n"), 0o600))
		mustOwn("with the operator's record", dir)
		succeed(t, Claim(copied))
		mustOwn("after the node has moved to the copy", copied)

		if _, err := Convert(dir, Options{Kind: otherKind(kind)}); !errors.Is(err, ErrShared) {
			t.Errorf("a conversion ends with %v", err)
		}
		succeed(t, Unlink(dir), Discard(dir))
		mustOpenAs(t, copied, model)
	})
}

func TestAnOpenLogStaysInItsPlace(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		t.Parallel() // each refusal waits for the lock
		other := t.TempDir()
		dir, copied := linkedTo(t, other, kind), linkedTo(t, other, kind)
		model := putSecret(t, dir, kind)
		logs, err := Open(dir, smallSegments)
		succeed(t, err)

		_, openErr := Open(copied, smallSegments)
		for i, err := range []error{openErr, Claim(copied), CopyOutOfPlace(copied, t.TempDir()), EmptyPlace(copied)} {
			if !errors.Is(err, ErrShared) {
				t.Errorf("attempt %d ends with %v", i, err)
			}
		}
		succeed(t, logs.Close(), CheckOwner(dir))
		mustOpenAs(t, dir, model)
	})
}

func TestBothKindsOfLogShareAFolder(t *testing.T) {
	other := t.TempDir()
	dir := linkedTo(t, other, WAL)
	succeed(t, os.Symlink(boltPath(other), boltPath(dir)), os.Mkdir(filepath.Join(other, "snapshots"), 0o700))
	model := putSecret(t, dir, Bolt)

	for _, kind := range []string{WAL, Bolt} {
		_, err := Convert(dir, Options{Kind: kind, SegmentBytes: smallSegments.SegmentBytes})
		succeed(t, err)
		mustOpenAs(t, dir, model)
	}
	if !exists(filepath.Join(other, "snapshots")) {
		t.Error("a folder that is not the log's is gone")
	}
}
