package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// somebody is a user that is not root.
const somebody = 10001

// Who may not open the data is told so, and not that another process uses it.
func TestWantOfPermissionIsToldAsThat(t *testing.T) {
	if os.Geteuid() != 0 {
		suite.Missing(t, "only root can be another user")
	}
	data := t.TempDir()
	if err := os.WriteFile(filepath.Join(data, LockFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for dir := data; dir != os.TempDir() && dir != "/"; dir = filepath.Dir(dir) {
		if err := os.Chmod(dir, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for owner, advice := range map[int]string{somebody: "run it as that user", 0: "chown -R"} {
		if err := os.Chown(data, owner, owner); err != nil {
			t.Fatal(err)
		}
		err := as(somebody, func() error {
			_, err := Lock(data)
			return err
		})
		if !errors.Is(err, fs.ErrPermission) || errors.Is(err, ErrInUse) {
			t.Errorf("in a folder of %d: %v, want a permission error", owner, err)
		}
		if err := ExplainDenied(data, err); !errors.Is(err, fs.ErrPermission) || !strings.Contains(err.Error(), advice) {
			t.Errorf("in a folder of %d: %v, want %q", owner, err, advice)
		}
	}
}

// as does something with the files that a user may open.
func as(id int, do func() error) error {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := unix.Setfsuid(id); err != nil {
		return err
	}
	return errors.Join(do(), unix.Setfsuid(0))
}
