package ownfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func makeTree(t *testing.T, paths ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, path := range paths {
		path = filepath.Join(dir, path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func filesIn(dir string) (paths []string) {
	fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, _ error) error {
		if !entry.IsDir() {
			paths = append(paths, path)
		}
		return nil
	})
	return paths
}

func TestWhatIsForeign(t *testing.T) {
	for path, want := range map[string]string{
		"node.json":              "",
		"acts.json.partial-12":   "",
		"disputes.cache":         "",
		"proofs.cache.partial-7": "",
		"lost+found/x":           "",
		"local/log.1":            "",
		"raft-wal/00000000000000000001-0000000000000000.wal":    "",
		"state/db-3/marker.manifest.000001.MANIFEST-000001":     "",
		"state/snapshots/2-17-1700000000/SNAPSHOT.json":         "",
		"aside-20250102T030405Z-2/state/db-1/000004.sst":        "",
		"damaged-log-20250102T030405.678Z/raft-wal/wal-meta.db": "",
		"acts.json.bak":                "acts.json.bak",
		"aside-notes/node.json":        "aside-notes",
		"aside-1/state/.DS_Store":      "aside-1/state/.DS_Store",
		"local/log (1)":                "local/log (1)",
		"search/._000000000002.zap":    "search/._000000000002.zap",
		"state/db-1 2/000004.sst":      "state/db-1 2",
		"state/db-1/000004 (1).sst":    "state/db-1/000004 (1).sst",
		"audit/000002-LAPTOP.log":      "audit/000002-LAPTOP.log",
		"state/snapshots/download.tmp": "state/snapshots/download.tmp",
	} {
		dir := makeTree(t, path)
		if got := strings.TrimPrefix(strings.Join(Foreign(dir), ","), dir+"/"); got != want {
			t.Errorf("with %s, foreign is %q, want %q", path, got, want)
		}
	}
}

func TestAWarningCountsWhatItDoesNotName(t *testing.T) {
	for count, ending := range map[int]string{0: "", namedAtMost: "note 49", namedAtMost + 1: "note 49, and 1 more"} {
		var names []string
		for i := range count {
			names = append(names, fmt.Sprintf("note %02d", i))
		}
		if got := Ignored(makeTree(t, names...)); !strings.HasSuffix(got, ending) || (got == "") != (count == 0) {
			t.Errorf("%d files: %q", count, got)
		}
	}
}

// dying fails every change after some have succeeded.
type dying struct {
	Disk
	left *int
}

func (d dying) step(change func() error) error {
	*d.left--
	if *d.left < 0 {
		return errors.New("killed")
	}
	return change()
}

func (d dying) Remove(path string) error { return d.step(func() error { return os.Remove(path) }) }
func (d dying) Rename(from, to string) error {
	return d.step(func() error { return os.Rename(from, to) })
}

func TestForeignFilesStayWhereverAChangeIsInterrupted(t *testing.T) {
	move := func(files FS, dir string) error { return Move(files, dir+"/state", dir+"/kept") }
	remove := func(files FS, dir string) error { return RemoveAll(files, dir+"/state") }
	mixed := []string{"state/CURRENT", "state/db-1/._1.sst", "state/db-1/1.sst", "state/db-2/LOCK", "state/mine/LOCK"}
	for name, tc := range map[string]struct {
		change        func(FS, string) error
		before, after []string
	}{
		"remove":              {remove, mixed, []string{"state/db-1/._1.sst", "state/mine/LOCK"}},
		"remove all":          {remove, []string{"state/db-1/1.sst"}, nil},
		"move":                {move, mixed, []string{"kept/CURRENT", "kept/db-1/1.sst", "kept/db-2/LOCK", "state/db-1/._1.sst", "state/mine/LOCK"}},
		"move beside foreign": {move, []string{"kept/.DS_Store", "state/CURRENT"}, []string{"kept/.DS_Store", "kept/CURRENT"}},
	} {
		for steps, done := 0, false; !done; steps++ {
			dir, left := makeTree(t, tc.before...), steps
			done = tc.change(dying{left: &left}, dir) == nil
			if !done {
				if err := tc.change(Disk{}, dir); err != nil {
					t.Fatalf("%s, repeated after %d steps: %v", name, steps, err)
				}
			}
			if there, err := Exists(dir + "/state"); there || err != nil || !slices.Equal(filesIn(dir), tc.after) {
				t.Errorf("%s, interrupted after %d steps, leaves %v; exists: %v, %v", name, steps, filesIn(dir), there, err)
			}
		}
	}
}
