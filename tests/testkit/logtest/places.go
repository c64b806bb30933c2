package logtest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// EachPlace runs a test for each way in which an operator gives the log of a kind a disk of its own. dir is a new
// data directory that is prepared in that way, and other is the root of that disk.
func EachPlace(t *testing.T, test func(t *testing.T, kind, dir, other string)) {
	t.Helper()
	EachKind(t, func(t *testing.T, kind string) {
		for _, way := range []string{"link", "relative link", "mount"} {
			t.Run(way, func(t *testing.T) {
				dir, other := filepath.Join(t.TempDir(), "data"), SmallDisk(t, "64m")
				if err := errors.Join(os.Mkdir(dir, 0o700), makePlace(t, kind, way, dir, other)); err != nil {
					t.Fatal(err)
				}
				test(t, kind, dir, other)
			})
		}
	})
}

func makePlace(t *testing.T, kind, way, dir, other string) error {
	path, target := filepath.Join(dir, "raft-wal"), other
	if kind != "wal" {
		path, target = filepath.Join(dir, "raft.db"), filepath.Join(other, "node1.db")
	}

	switch way {
	case "link":
		return os.Symlink(target, path)
	case "relative link":
		relative, err := filepath.Rel(dir, target)
		return errors.Join(err, os.Symlink(relative, path))
	}

	var err error
	if kind == "wal" {
		err = errors.Join(os.Mkdir(path, 0o700), os.Mkdir(filepath.Join(target, "lost+found"), 0o700))
	} else {
		err = errors.Join(os.WriteFile(path, nil, 0o600), os.WriteFile(target, nil, 0o600))
	}
	if err == nil {
		Bind(t, target, path)
	}
	return err
}

// SmallDisk returns the root of a file system in memory, with a size such as "4m".
func SmallDisk(t *testing.T, size string) string {
	t.Helper()
	root := t.TempDir()
	if err := disk.MountInMemory(root, size); err != nil {
		suite.Missing(t, "only root on Linux can mount a file system: "+err.Error())
	}
	unmountAfter(t, root)
	return root
}

// Bind mounts a file or folder on another until the test ends.
func Bind(t *testing.T, from, to string) {
	t.Helper()
	if out, err := exec.Command("mount", "--bind", from, to).CombinedOutput(); err != nil {
		suite.Missing(t, "only root on Linux can bind a file: "+string(out))
	}
	unmountAfter(t, to)
}

func unmountAfter(t *testing.T, path string) {
	t.Cleanup(func() {
		if out, err := exec.Command("umount", "--lazy", path).CombinedOutput(); err != nil {
			t.Errorf("unmount %s: %v: %s", path, err, out)
		}
	})
}
