package auditlog

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestLinesFollowARotationAndCountWhatTheyDrop(t *testing.T) {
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

	lines.Record(bytes.Repeat([]byte("x"), maxQueuedBytes))
	must(os.RemoveAll(dir))
	lines.Record([]byte("3"))
	wait.For(t, "two dropped lines", func() bool { return lines.Dropped() == 2 })

	must(os.Mkdir(dir, 0o700))
	lines.Record([]byte("4"))
	must(lines.Close())
	if !holds(path, "4\n") || lines.Dropped() != 2 {
		t.Errorf("the line before closing is missing, or %d were dropped", lines.Dropped())
	}
}
