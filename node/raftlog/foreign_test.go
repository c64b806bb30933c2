package raftlog

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/strays"
)

func TestForeignFilesStayBesideALog(t *testing.T) {
	dir := t.TempDir()
	fill(t, dir, 1, 100, 11)
	if _, err := Convert(dir, Options{Kind: WAL}); err != nil && !errors.Is(err, ErrConverted) {
		t.Fatal(err)
	}
	foreign := strays.Plant(t, dir)
	first := uint64(11)
	for _, kind := range []string{Bolt, WAL} {
		check(t, dir, first, 100)
		logs, done := openTestLog(t, dir)
		kept := filepath.Join(t.TempDir(), "damaged-log-1")
		if err := errors.Join(logs.Purge(t.Context(), first+9), logs.CopyTo(kept)); err != nil {
			t.Fatal(err)
		}
		done()
		first += 10
		if copied := ownfiles.Foreign(filepath.Dir(kept)); copied != nil {
			t.Errorf("a copy of the log has %v", copied)
		}
		if _, err := Convert(dir, Options{Kind: kind}); err != nil {
			t.Fatalf("convert to %s: %v", kind, err)
		}
	}
	check(t, dir, first, 100)
	if err := Remove(dir); err != nil || !ownfiles.Abandoned(ownfiles.Disk{}, walPath(dir)) {
		t.Errorf("the log was not removed: %v", err)
	}
	foreign.MustRemain(t)
}

func TestAnInterruptedRemovalOfSegmentsIsFinished(t *testing.T) {
	dir := halfConverted(t)
	if err := os.Rename(walMetaPath(walPath(dir)), walMetaPath(convertPath(dir))); err != nil {
		t.Fatal(err)
	}
	check(t, dir, 51, 100)
	if hasSegments(dir) {
		t.Error("the segments of the removed log are still there")
	}
}

// A sync program may leave a file empty. A recovery opens the log again in the same process.
func TestAnEmptyListOfSegmentsIsDamageEachTime(t *testing.T) {
	dir := t.TempDir()
	writeLog(t, dir, WAL, logtest.Entries(1, 10, 1))
	if err := os.Truncate(walMetaPath(walPath(dir)), 0); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if _, err := Open(dir, Options{}); !errors.Is(err, ErrDamaged) || !hasSegments(dir) {
			t.Errorf("open: %v; segments are left: %v", err, hasSegments(dir))
		}
	}
}
