package raftlog

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

const nodeUser = 4711

func TestALogFileInRootsFolderIsRewrittenAndStays(t *testing.T) {
	other := logtest.SmallDisk(t, "8m") // which takes root
	dir, file := linkedTo(t, other, Bolt), boltPath(other)
	succeed(t, os.WriteFile(file, nil, 0o600), os.Chmod(file, 0o666), os.Chmod(other, 0o711), os.Chmod(filepath.Dir(dir), 0o711), os.Chown(dir, nodeUser, nodeUser))

	func() {
		succeed(t, syscall.Seteuid(nodeUser))
		defer func() { succeed(t, syscall.Seteuid(0)) }()

		model := putSecret(t, dir, Bolt)
		logs, err := Open(dir, smallSegments)
		succeed(t, err)
		succeed(t, logs.Purge(t.Context(), 10), logs.Close())
		mustOpenAs(t, dir, model[10:])
	}()

	succeed(t, EmptyPlace(dir))
	if !exists(file) || !vacant(dir, Bolt) {
		t.Error("root has left the log, or removed a file that the node cannot make again")
	}
}

func TestRootKeepsItsOwnFilesBesideALog(t *testing.T) {
	other := logtest.SmallDisk(t, "8m") // which takes root
	dir, roots := linkedTo(t, other, WAL), filepath.Join(other, "notes")
	succeed(t, os.WriteFile(roots, nil, 0o600), os.Chown(dir, nodeUser, nodeUser))
	putSecret(t, dir, WAL)

	for path, want := range map[string]uint32{roots: 0, other: 0, walMetaPath(other): nodeUser} {
		var s syscall.Stat_t
		if err := syscall.Stat(path, &s); err != nil || s.Uid != want {
			t.Errorf("%s belongs to %d: %v", path, s.Uid, err)
		}
	}
}
