package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func mounted(t *testing.T) *Disk {
	t.Helper()
	d, err := Mount(t.TempDir(), "disk", 32)
	if errors.Is(err, ErrUnable) {
		suite.Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := d.Unmount(); err != nil {
			t.Error(err)
		}
	})
	return d
}

func TestAPowerCutKeepsWhatWasSynced(t *testing.T) {
	d := mounted(t)
	write := func(name, text string, sync bool) {
		t.Helper()
		file, err := os.OpenFile(filepath.Join(d.Dir, name), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		if _, err := file.WriteString(text); err != nil {
			t.Fatal(err)
		}
		if sync {
			if err := file.Sync(); err != nil {
				t.Fatal(err)
			}
		}
	}
	write("kept", "synced,", true)
	write("kept", "not synced", false)
	write("lost", "not synced", false)
	if err := d.CutPower(); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(d.Dir, "late"), nil, 0o600); err == nil {
		t.Error("a disk without power takes a file")
	}
	if err := d.Repower(); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(filepath.Join(d.Dir, "kept")); err != nil || string(text) != "synced," {
		t.Errorf("the file holds %q, %v; want what was synced", text, err)
	}
	if _, err := os.Stat(filepath.Join(d.Dir, "lost")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a file that was never synced: %v", err)
	}
}

func TestADiskThatIsNotMountedAgainSparesTheFileSystemBelow(t *testing.T) {
	// The file system below is a disk too, so that a failure does not stop the machine's own.
	below := mounted(t)
	d, err := Mount(below.Dir, "inner", 8)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(d.image); err != nil {
		t.Error(err)
	}
	if err := d.Repower(); err == nil {
		t.Fatal("a disk without its file was mounted")
	}

	if err := errors.Join(d.Freeze(), d.Thaw()); !errors.Is(err, errNotMounted) {
		t.Errorf("Freeze gives %v", err)
	}
	if err := d.CutPower(); !errors.Is(err, errNotMounted) {
		t.Errorf("CutPower gives %v", err)
	}
	if err := os.WriteFile(filepath.Join(below.Dir, "file"), nil, 0o600); err != nil {
		t.Errorf("the file system below takes no file: %v", err)
	}
}

func TestAFullDiskHasSpaceAgain(t *testing.T) {
	d := mounted(t)
	if err := d.Fill("all", 0); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(d.Dir, "more"), make([]byte, 1<<16), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Errorf("a full disk takes a file: %v", err)
	}
	if err := d.Free("all"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(d.Dir, "more"), make([]byte, 1<<16), 0o600); err != nil {
		t.Error(err)
	}
}

func TestFillingAgainTakesTheFewBlocksThatWereFreed(t *testing.T) {
	d := mounted(t)
	const files = 12
	for i := range files {
		if err := os.WriteFile(filepath.Join(d.Dir, strconv.Itoa(i)), make([]byte, 1000*(i+1)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for i := range files {
		var s syscall.Statfs_t
		if err := errors.Join(d.Free(strconv.Itoa(i)), d.Sync(), d.Fill("all", 0), syscall.Statfs(d.Dir, &s)); err != nil || s.Bavail != 0 {
			t.Fatalf("%d blocks are still free after file %d was removed: %v", s.Bavail, i, err)
		}
	}
}
