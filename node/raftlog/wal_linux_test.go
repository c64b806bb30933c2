package raftlog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

// unfreed counts the files below a folder that are removed but still open.
func unfreed(dir string) (count int) {
	dir, _ = filepath.EvalSymlinks(dir)
	links, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range links {
		if file, _ := os.Readlink(link); strings.HasPrefix(file, dir) && strings.HasSuffix(file, " (deleted)") {
			count++
		}
	}
	return count
}

type deletions struct {
	types.VFS
	removed, unfreed int
}

func (d *deletions) Delete(dir, name string) error {
	err := d.VFS.Delete(dir, name)
	d.removed, d.unfreed = d.removed+1, unfreed(dir)
	return err
}

func TestSegmentsAreFreedAfterAppendsGoOn(t *testing.T) {
	dir, files := t.TempDir(), &deletions{VFS: walfs.New()}
	logs, err := Open(dir, Options{Kind: WAL, NoSync: true, SegmentBytes: logtest.SmallSegment, files: files})
	if err != nil {
		t.Fatal(err)
	}
	defer logs.Close()
	for i := uint64(1); i < 200; i++ {
		if err := logs.StoreLog(logtest.Entry(i, 1)); err != nil {
			t.Fatal(err)
		}
	}
	if err := logs.DeleteRange(1, 190); err != nil {
		t.Fatal(err)
	}
	if files.removed == 0 || files.unfreed != files.removed || unfreed(dir) != 0 {
		t.Errorf("of %d segments, %d were still to be freed under the lock, and %d afterwards", files.removed, files.unfreed, unfreed(dir))
	}
	logtest.MustBe(t, logs, logtest.Entries(191, 199, 1))
}
