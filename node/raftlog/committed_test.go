package raftlog

import (
	"os"
	"testing"
)

// What was written last may be lost when the machine goes down, but not when the process
// is killed or stopped.
func TestTheRecordOfWhatIsCommitted(t *testing.T) {
	dir := t.TempDir()
	logs, done := openTestLog(t, dir)
	defer done()
	open := func(boot byte, index uint64, holds bool) *Committed {
		t.Helper()
		c, err := logs.openCommitted(bootID{boot})
		if err != nil {
			t.Fatal(err)
		}
		if c.Last() != index || c.Holds() != holds {
			t.Errorf("in boot %d it says %d, which holds: %v; want %d, %v", boot, c.Last(), c.Holds(), index, holds)
		}
		return c
	}
	c := open(1, 0, false)
	c.Note(3) // nothing is known yet of an earlier process
	open(1, 0, false)
	if err := c.MakeReliable(5); err != nil {
		t.Fatal(err)
	}
	c.Note(7)
	open(2, 7, false)
	if err := open(1, 7, true).Close(); err != nil {
		t.Fatal(err)
	}
	open(2, 7, true)
	if err := os.WriteFile(committedPath(dir), make([]byte, committedBytes), 0o600); err != nil {
		t.Fatal(err)
	}
	open(2, 0, false)
}
