package auditlog

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestRedactAfterAnInterruptedSwap(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "audit")
	reopen := func(errs ...error) *Log {
		t.Helper()
		l, err := Open(dir, Options{})
		if err = errors.Join(append(errs, err)...); err != nil {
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
