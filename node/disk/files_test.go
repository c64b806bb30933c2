package disk

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/internal/cluster"
)

// heldDir is a directory with the held segments log/1.wal and log/2.wal.
func heldDir(t *testing.T) (string, *Files) {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "data")
	err := os.MkdirAll(filepath.Join(dir, "log"), 0o700)
	files, failed := HoldDir(dir)
	for _, name := range []string{"1.wal", "2.wal"} {
		path := filepath.Join(dir, "log", name)
		err = errors.Join(err, os.WriteFile(path, nil, 0o600), files.Hold(path))
	}
	err = errors.Join(err, failed)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(files.Close)
	return dir, files
}

func TestFilesNoticeWhatLosesItsName(t *testing.T) {
	for name, tc := range map[string]struct {
		change     func(dir string, f *Files) error
		quick, all string // what each kind of look says; "" if it finds nothing
	}{
		"a foreign file": {change: func(dir string, _ *Files) error { return os.WriteFile(dir+"/log/3.wal", nil, 0o600) }},
		"released first": {change: func(dir string, f *Files) error { f.Release(dir + "/log/2.wal"); return os.Remove(dir + "/log/2.wal") }},
		"removed":        {func(dir string, _ *Files) error { return os.RemoveAll(dir) }, "2.wal is gone", "2.wal is gone"},
		"an old segment": {func(dir string, _ *Files) error { return os.Remove(dir + "/log/1.wal") }, "", "1.wal is gone"},
		"made anew": {func(dir string, _ *Files) error {
			return errors.Join(os.Remove(dir+"/log/2.wal"), os.WriteFile(dir+"/log/2.wal", nil, 0o600))
		}, "2.wal is not the one", "2.wal is not the one"},
		"a file for its folder": {func(dir string, _ *Files) error {
			return errors.Join(os.RemoveAll(dir+"/log"), os.WriteFile(dir+"/log", nil, 0o600))
		}, "2.wal is gone", "2.wal is gone"},
		"the same files in another directory": {func(dir string, _ *Files) error {
			return errors.Join(os.Rename(dir, dir+".old"), os.Mkdir(dir, 0o700), os.Rename(dir+".old/log", dir+"/log"))
		}, "", "the directory is not the one"},
	} {
		dir, files := heldDir(t)
		if err := tc.change(dir, files); err != nil {
			t.Fatal(err)
		}
		for i, err := range []error{files.Check(), files.CheckAll()} {
			want := []string{tc.quick, tc.all}[i]
			if errors.Is(err, ErrLost) != (want != "") || err != nil && (!strings.Contains(err.Error(), want) || strings.Contains(err.Error(), dir)) {
				t.Errorf("%s: look %d: %v, want %q", name, i, err, want)
			}
		}
	}
}

func TestLostFilesAreTroubleForGood(t *testing.T) {
	dir, files := heldDir(t)
	changes := 0
	w := New(Config{Disk: Below(dir), Files: files, ByProgram: func(error) bool { return false }, OnTrouble: func(error) { changes++ }, OnLowSpace: func(bool, uint64) {}})
	if err := errors.Join(w.Confirm(), os.Rename(dir, dir+".old"), os.Mkdir(dir, 0o700)); err != nil {
		t.Fatal(err)
	}
	w.probeOnce()
	_, refused := files.FS().Create(filepath.Join(dir, "table"), vfs.WriteCategoryUnspecified)
	for _, err := range []error{refused, w.Confirm(), files.FS().RemoveAll(dir), files.FS().MkdirAll(filepath.Join(dir, "state"), 0o700)} {
		if !errors.Is(err, ErrLost) {
			t.Errorf("in the replacement: %v", err)
		}
	}
	if err := errors.Join(os.Remove(dir), os.Rename(dir+".old", dir)); err != nil { // the replacement is still empty
		t.Fatal(err)
	}
	w.probeOnce()
	if err := w.Err(); !errors.Is(err, ErrLost) || !errors.Is(err, cluster.ErrDisk) || changes != 1 {
		t.Errorf("with the files back: %v, after %d turns", err, changes)
	}
}

func TestALossThatAWriteFindsIsTroubleBeforeTheNextProbe(t *testing.T) {
	dir, files := heldDir(t)
	w := New(Config{Disk: Below(dir), Files: files})
	if err := os.Rename(dir, dir+".old"); err != nil {
		t.Fatal(err)
	}
	for _, err := range []error{files.Check(), w.Err(), w.View().Trouble} {
		if !errors.Is(err, ErrLost) {
			t.Errorf("after the directory was moved: %v", err)
		}
	}
}
