package index

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

func TestARewriteHasWhatWasWrittenDuringIt(t *testing.T) {
	s, erased := newLedger(t), stating(ann, "x", "p", "1")
	fs := s.db.options.FS
	s.store(stating(ann, "a", "p", "1"), erased, &assertion.Erasure{ID: "1", Reason: "asked", Claims: []assertion.Hash{erased.ContentHash()}})
	expect(t, printed(s.viewAt(0).PurgedIndex()), "0")
	succeed(t, fs.MkdirAll("scratch", 0o700))
	rewrite, err := s.db.BeginRewrite("scratch")
	succeed(t, err)
	s.store(stating(ann, "b", "p", "1"), stating(ann, "c", "p", "1"))
	succeed(t, rewrite.Copy(t.Context(), "new"))
	s.store(stating(ann, "d", "p", "1"), &assertion.Erasure{ID: "2", Reason: "asked", Claims: []assertion.Hash{stating(ann, "c", "p", "1").ContentHash()}})
	succeed(t, errors.Join(rewrite.Finish(t.Context()), rewrite.Close()))

	db, err := Open("new", Options{FS: fs})
	succeed(t, err)
	t.Cleanup(func() { succeed(t, db.Close()) })
	got, want := (&ledger{t: t, db: db}).viewAt(0), s.viewAt(0)
	expect(t, visibleSubjects(t, got), "abd")
	expect(t, printed(got.Applied(), got.Digest()), printed(want.Applied(), want.Digest()))
	// The second erasure came after the copy, so its claim may be in the new files.
	expect(t, printed(got.PurgedIndex()), "3")
	expect(t, printed(got.PurgeIndex()), "7")
}

func TestAnAbandonedRewriteLeavesTheIndexWorking(t *testing.T) {
	s := newLedger(t)
	_, err := s.db.BeginRewrite("missing")
	expect(t, printed(err != nil), "true")
	succeed(t, s.db.options.FS.MkdirAll("scratch", 0o700))
	s.store(stating(ann, "a", "p", "1"))
	rewrite, err := s.db.BeginRewrite("scratch")
	succeed(t, err)
	s.store(stating(ann, "b", "p", "1"))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := rewrite.Copy(ctx, "new"); !errors.Is(err, context.Canceled) {
		t.Errorf("a copy that was cancelled gives %v", err)
	}
	succeed(t, rewrite.Close())
	s.store(stating(ann, "c", "p", "1"))
	expect(t, printed(visibleSubjects(t, s.viewAt(0)), s.db.journal.Load() == nil), "abc true")
}

func TestEveryTableCanBeVerified(t *testing.T) {
	s := newLedger(t)
	fs := s.db.options.FS
	s.store(stating(ann, "a", "p", "1"))
	succeed(t, s.db.Flush())
	tables, err := s.db.Tables()
	succeed(t, err)
	files, err := fs.List("db")
	succeed(t, err)
	files = slices.DeleteFunc(files, func(name string) bool { return !IsTable(name) })
	if len(tables) == 0 || !slices.Contains(files, tables[0]) {
		t.Fatalf("the tables are %q, and the files %q", tables, files)
	}
	file, err := fs.Open(fs.PathJoin("db", tables[0]))
	succeed(t, err)
	content, err := io.ReadAll(file)
	succeed(t, errors.Join(err, file.Close()))
	for name, damaged := range map[string]int{"intact": -1, "block": 10, "footer": len(content) - 1} {
		changed := slices.Clone(content)
		if damaged >= 0 {
			changed[damaged] ^= 1
		}
		file, err := fs.Create(name, vfs.WriteCategoryUnspecified)
		succeed(t, err)
		_, err = file.Write(changed)
		succeed(t, errors.Join(err, file.Close()))
		if err := VerifyTable(fs, name); damaged >= 0 && !errors.Is(err, ErrCorrupt) || damaged < 0 && err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := VerifyTable(fs, "missing"); err == nil || errors.Is(err, ErrCorrupt) {
		t.Errorf("a missing file gives %v", err)
	}
}
