package auditlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/tests/testkit/strays"
)

func TestRedactAfterAnInterruptedSwap(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	reopen := func(errs ...error) *Log {
		t.Helper()
		l, err := Open(dir, Options{})
		err = errors.Join(append(errs, err)...)
		if err != nil {
			t.Fatal(err)
		}
		return l
	}
	l := reopen()
	l.Record("agent", []byte("before"))
	l = reopen(l.Close(), os.Rename(dir, dir+replacedSuffix), os.Mkdir(dir+copySuffix, 0o700))
	err := l.Redact(t.Context(), "1", bytes.ToUpper)
	l.Record("agent", []byte("after"))
	l = reopen(err, l.Close())
	defer l.Close()
	entries, err := l.Page("agent", 0, 10)
	if err != nil || len(entries) != 2 || string(entries[0].Data) != "AFTER" || string(entries[1].Data) != "BEFORE" {
		t.Errorf("entries: %+v, %v", entries, err)
	}
	if folders, _ := os.ReadDir(filepath.Dir(dir)); len(folders) != 1 {
		t.Errorf("folders: %v", folders)
	}
}

func TestASwapBesideForeignFilesIsFinishedAfterAKill(t *testing.T) {
	for name, killed := range map[string]func(dir string) error{
		"not at all": func(dir string) error { return os.Mkdir(dir+"-damaged-1", 0o700) },
		"while the log is removed": func(dir string) error {
			return errors.Join(os.CopyFS(dir+copySuffix, os.DirFS(dir+"-saved")), os.WriteFile(dir+clearSuffix, nil, 0o600), os.Remove(dir+"/MANIFEST-000001"))
		},
		"while the copy moves in": func(dir string) error {
			return errors.Join(os.CopyFS(dir+copySuffix, os.DirFS(dir+"-saved")), os.WriteFile(dir+fillSuffix, nil, 0o600),
				ownfiles.RemoveAll(ownfiles.Disk{}, dir), os.Rename(dir+copySuffix+"/MANIFEST-000001", dir+"/MANIFEST-000001"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "audit")
			l, err := Open(dir, Options{})
			if err != nil {
				t.Fatal(err)
			}
			l.Record("agent", []byte("before"))
			err = errors.Join(l.Close(), os.CopyFS(dir+"-saved", os.DirFS(dir)), os.Mkdir(dir+"-damaged-2", 0o700))
			foreign := append(strays.Plant(t, dir), strays.Plant(t, dir+"-damaged-2")...)
			if err := errors.Join(err, killed(dir)); err != nil {
				t.Fatal(err)
			}
			if l, err = Open(dir, Options{}); err != nil {
				t.Fatal(err)
			}
			defer l.Close()
			redactErr := l.Redact(t.Context(), "1", bytes.ToUpper)
			if entries, err := l.Page("agent", 0, 10); errors.Join(redactErr, err) != nil || len(entries) != 1 || string(entries[0].Data) != "BEFORE" {
				t.Errorf("entries: %+v, %v, %v", entries, redactErr, err)
			}
			foreign.MustRemain(t)
		})
	}
}
