package main

import (
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestANodeOutlivesTheReaderOfItsLog(t *testing.T) {
	c := clustertest.New(t, clustertest.Options{Nodes: 1})
	pipe := filepath.Join(t.TempDir(), "log")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	n := c.Nodes[0]
	n.Wrap = []string{"sh", "-c", `exec 3<>"$0" 2>"$0" 3<&-; exec "$@"`, pipe} // the pipe's only reader is closed
	c.Restart(n)
	c.Write(0, 3)
	c.WaitFor("the lost lines are counted", func() bool {
		return clustertest.ScrapeMetrics(t, n).Values["stemedb_stderr_lines_dropped_total"] > 0
	})
	c.Stop(n)
}
