package auditlog

import (
	"bytes"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestLinesFollowARotationAndMarkWhatTheyDrop(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "collected")
	path := filepath.Join(dir, "reads.jsonl")
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	if _, err := OpenLines(path, slog.New(slog.DiscardHandler)); err == nil {
		t.Fatal("a file in a folder that is missing was opened")
	}
	must(os.Mkdir(dir, 0o700))
	lines, err := OpenLines(path, slog.New(slog.DiscardHandler))
	must(err)
	holds := func(path, want string) bool {
		got, _ := os.ReadFile(path)
		return string(got) == want
	}

	lines.Record([]byte("1"))
	wait.For(t, "the first line", func() bool { return holds(path, "1\n") })
	must(os.Rename(path, path+".1"))
	lines.Record([]byte("2"))
	wait.For(t, "a new file", func() bool { return holds(path, "2\n") && holds(path+".1", "1\n") })

	began := unixNow()
	must(os.RemoveAll(dir))
	lines.Record(bytes.Repeat([]byte("x"), maxQueuedBytes))
	lines.Record([]byte("3"))
	wait.For(t, "two dropped lines", func() bool { return lines.Dropped() == 2 })

	must(os.Mkdir(dir, 0o700))
	wait.For(t, "a gap, although no line follows", func() bool { return len(gapsIn(t, path)) > 0 })
	lines.Record([]byte("4"))
	must(lines.Close())

	gaps := gapsIn(t, path)
	if gap := gaps[0].Gap; len(gaps) != 1 || gap.Cause != v1.GapDropped || gap.Reads != 2 || gap.From < began || gap.Until < gap.From {
		t.Errorf("%d gaps, and the first is %+v", len(gaps), gap)
	}
	if got, _ := os.ReadFile(path); !bytes.HasSuffix(got, []byte("}\n4\n")) || lines.Dropped() != 2 {
		t.Errorf("the line before closing is missing from %q, or %d were dropped", got, lines.Dropped())
	}
}

// gapsIn returns the records of gaps in a file.
func gapsIn(t *testing.T, path string) (gaps []v1.AuditRecord) {
	t.Helper()
	content, _ := os.ReadFile(path)
	for line := range bytes.Lines(content) {
		var record v1.AuditRecord
		if json.Unmarshal(line, &record) == nil && record.Gap != nil {
			gaps = append(gaps, record)
		}
	}
	return gaps
}

func TestTheNextProcessMarksWhatTheLastOneCouldNot(t *testing.T) {
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}

	for _, cause := range []string{v1.GapDropped, v1.GapInterrupted} {
		dir, collected := t.TempDir(), t.TempDir()
		path := filepath.Join(collected, "reads.jsonl")
		start := func() (*Log, *Lines) {
			lines, err := OpenLines(path, slog.New(slog.DiscardHandler))
			must(err)
			log, err := Open(dir, Options{Lines: lines, Node: "n1"})
			must(err)
			return log, lines
		}

		log, lines := start()
		must(os.RemoveAll(collected))
		if cause == v1.GapDropped {
			lines.Record([]byte("1"))
			wait.For(t, "a dropped line", func() bool { return len(lines.unmarked()) > 0 })
		}
		must(log.Close(), lines.Close())
		if cause == v1.GapInterrupted {
			db, err := log.openFiles(dir)
			must(err)
			must(db.Set(keyOpen, nil, nil), db.Close())
		}
		must(os.Mkdir(collected, 0o700), os.WriteFile(path, []byte(`{"half":`), 0o600))

		for range 2 { // and it is marked only once
			log, lines = start()
			wait.For(t, "the gap", func() bool { return len(lines.unmarked()) == 0 })
			must(log.Close(), lines.Close())
			if gaps := gapsIn(t, path); len(gaps) != 1 || gaps[0].Gap.Cause != cause || gaps[0].Node != "n1" {
				t.Errorf("%s: the file has the gaps %+v", cause, gaps)
			}
		}
	}
}

func TestGapsAreStoredWhileTheyAreNotInTheFile(t *testing.T) {
	collected := t.TempDir()
	path := filepath.Join(collected, "reads.jsonl")
	lines, err := OpenLines(path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer lines.Close()
	log, err := Open(t.TempDir(), Options{Lines: lines})
	if err := errors.Join(err, os.RemoveAll(collected)); err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	stored := func() bool {
		_, closer, err := log.db.Get(keyUnmarked)
		return err == nil && closer.Close() == nil
	}
	lines.Record([]byte("1"))
	wait.For(t, "a dropped line", func() bool { return lines.Dropped() == 1 })
	log.Record("", []byte("1"))
	wait.For(t, "the gap in the open log", stored)

	if err := os.Mkdir(collected, 0o700); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "the gap in the file alone", func() bool { return !stored() && len(gapsIn(t, path)) == 1 })
}
