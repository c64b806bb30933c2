//go:build unix

package atomicfile

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestModes(t *testing.T) {
	defer syscall.Umask(syscall.Umask(0o027))
	for name, tc := range map[string]struct {
		write        func(string, func(io.Writer) error) error
		before, want os.FileMode
	}{
		"a new document follows the umask":    {WriteDocument, 0, 0o640},
		"a private document stays private":    {WriteDocument, 0o600, 0o600},
		"a shared document stays shared":      {WriteDocument, 0o664, 0o664},
		"a new secret is private":             {Write, 0, 0o600},
		"a secret that replaces a shared one": {Write, 0o644, 0o600},
	} {
		path := filepath.Join(t.TempDir(), "file")
		if tc.before != 0 {
			if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Chmod(path, tc.before)); err != nil {
				t.Fatal(err)
			}
		}
		if err := tc.write(path, func(io.Writer) error { return nil }); err != nil {
			t.Fatal(err)
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := info.Mode().Perm(); got != tc.want {
			t.Errorf("%s: the mode is %o, want %o", name, got, tc.want)
		}
	}
}

func TestAFailureLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	err := WriteDocument(filepath.Join(dir, "file"), func(io.Writer) error { return io.ErrUnexpectedEOF })
	if left, _ := os.ReadDir(dir); !errors.Is(err, io.ErrUnexpectedEOF) || len(left) > 0 {
		t.Errorf("the write ends with %v and leaves %v", err, left)
	}
}
