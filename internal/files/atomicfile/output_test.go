//go:build unix

package atomicfile

import (
	"context"
	"errors"
	"io"
	"os"
	"syscall"
	"testing"
)

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestAnOutputFollowsLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	succeed(t, os.MkdirAll("far/inner", 0o700), os.Symlink("far/inner", "near"), os.Symlink("../table", "near/second"), os.Symlink("near/second", "first"))

	for _, content := range []string{"made", "replaced"} {
		succeed(t, WriteOutputBytes(t.Context(), "first", Write, []byte(content)))
		failed := WriteOutput(t.Context(), "first", Write, func(io.Writer) error { return io.ErrUnexpectedEOF })
		got, err := os.ReadFile("far/table")
		succeed(t, err)
		info, err := os.Stat("first")
		succeed(t, err)
		if failed == nil || string(got) != content || info.Mode() != 0o600 {
			t.Errorf("the file has %q and the mode %v, after %v", got, info.Mode(), failed)
		}
		succeed(t, os.Chmod("far/table", 0o644))
	}

	succeed(t, os.Symlink("loop", "loop"))
	if _, err := Resolve("loop"); err == nil {
		t.Error("a loop is accepted")
	}
	if err := WriteOutputBytes(t.Context(), "first", WriteNew, nil); !errors.Is(err, os.ErrExist) {
		t.Errorf("WriteNew on an existing file: %v", err)
	}
}

func TestAnOutputGoesIntoAPipe(t *testing.T) {
	t.Chdir(t.TempDir())
	succeed(t, syscall.Mkfifo("pipe", 0o600))
	read := make(chan []byte)
	go func() {
		got, _ := os.ReadFile("pipe")
		read <- got
	}()
	succeed(t, WriteOutputBytes(t.Context(), "pipe", Write, []byte("rows")))
	if got := <-read; string(got) != "rows" || !IsStream("pipe") {
		t.Errorf("the reader got %q", got)
	}

	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if err := WriteOutputBytes(ended, "pipe", Write, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("without a reader: %v", err)
	}
}

func TestAnotherUsersLinkOrPipeIsRefusedInAWorldWritableFolder(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can make another user's files")
	}
	t.Chdir(t.TempDir())
	succeed(t, os.Symlink("table", "link"), syscall.Mkfifo("pipe", 0o666), os.Symlink("link", "own"), os.Lchown("link", 1, 1), os.Lchown("pipe", 1, 1))

	for mode, refused := range map[os.FileMode]bool{0o775: false, 0o777: true} {
		succeed(t, os.Chmod(".", mode))
		for _, name := range []string{"link", "pipe", "own"} {
			if _, err := Resolve(name); (err != nil) != refused {
				t.Errorf("%s in a folder with the mode %v: %v", name, mode, err)
			}
		}
	}
}
