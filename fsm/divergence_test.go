package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// succeeded is a log as it goes on under another leader, whose first entry raft keeps to
// itself: it has the first entries of another one.
func succeeded(t *testing.T, logs []*raft.Log, kept, more int) []*raft.Log {
	t.Helper()
	other := append([]*raft.Log(nil), logs[:kept]...)
	index, term := other[kept-1].Index+1, other[kept-1].Term+1
	for i := range more {
		index++
		log := assertEntry(t, index, claim(1000+i))
		log.Term = term
		other = append(other, log)
	}
	return other
}

func mustContradict(t *testing.T, err error, index, own uint64) {
	t.Helper()
	other := (*Contradiction)(nil)
	if !errors.As(err, &other) || other.Index != index || other.Own != own || other.Other == own {
		t.Errorf("%v, want a contradiction at entry %d, which was applied of term %d", err, index, own)
	}
}

// A log that was cut and went on otherwise is not taken for the one that was applied.
func TestAnAppliedEntryOfAnotherTermIsNoticed(t *testing.T) {
	logs := testLog(t, 40)
	for _, size := range []int{1, 7, 100} {
		f := mustOpen(t, "node", small(vfs.NewMem()))
		feed(t, f, logs[:20], 10)
		before := outlineOf(f)
		var failed error
		f.options.OnFatal = func(err error) { failed = err }
		for other := succeeded(t, logs, 15, 20); len(other) > 0; other = other[min(size, len(other)):] {
			f.ApplyBatch(other[:min(size, len(other))])
		}
		other := (*Contradiction)(nil)
		if !errors.As(failed, &other) || other.Index <= logs[14].Index || other.Index > logs[19].Index || other.Own != logs[19].Term || other.Other == other.Own {
			t.Errorf("%v, want a contradiction after entry %d", failed, logs[14].Index)
		}
		if got := outlineOf(f); got != before {
			t.Errorf("the state went from %+v to %+v", before, got)
		}
		if _, err := f.View(); !errors.Is(err, ErrFailed) {
			t.Errorf("the state is served: %v", err)
		}
		mustClose(t, f)
	}
}

// A snapshot of another history does not replace what only this node has, whether it was
// received by this process or by one that ended before it was installed.
func TestASnapshotOfAnotherHistoryIsNotInstalled(t *testing.T) {
	logs := testLog(t, 40)
	leader := mustOpen(t, "leader", small(vfs.NewMem()))
	defer mustClose(t, leader)
	feed(t, leader, succeeded(t, logs, 30, 30), 10)
	meta, stream := streamOf(t, leader)
	disk := vfs.NewMem()
	f := mustOpen(t, "node", small(disk))
	feed(t, f, logs[:31], 10) // one more than the two have in common
	own := mustSnapshot(t, f)
	before := outlineOf(f)
	if _, err := receive(f, meta, stream); err != nil {
		t.Fatal(err)
	}
	mustClose(t, f)
	f = mustOpen(t, "node", small(disk))
	if got := outlineOf(f); got != before {
		t.Errorf("the start went from %+v to %+v", before, got)
	}
	err := install(f, meta, stream)
	mustContradict(t, err, before.Index, logs[30].Term)
	mustContradict(t, f.Failed(), before.Index, logs[30].Term)
	mustClose(t, f)
	f = mustOpen(t, "node", small(disk))
	defer mustClose(t, f)
	if got := outlineOf(f); got != before {
		t.Errorf("the state went from %+v to %+v", before, got)
	}
	if left := listed(t, f); len(left) != 1 || left[0] != own.Index {
		t.Errorf("the snapshots are those of entries %v, want %d", left, own.Index)
	}
}

// One that goes on with this node's history is installed, also if the node's last entry
// was of the leader before.
func TestASnapshotAfterAChangeOfTheLeaderIsInstalled(t *testing.T) {
	logs := testLog(t, 40)
	leader := mustOpen(t, "leader", small(vfs.NewMem()))
	defer mustClose(t, leader)
	feed(t, leader, succeeded(t, logs, 30, 30), 10)
	meta, stream := streamOf(t, leader)
	for _, applied := range []int{0, 1, 29, 30} {
		f := mustOpen(t, "node", small(vfs.NewMem()))
		feed(t, f, logs[:applied], 10)
		if err := install(f, meta, stream); err != nil {
			t.Errorf("after %d entries: %v", applied, err)
		}
		if got, want := outlineOf(f), outlineOf(leader); got != want {
			t.Errorf("after %d entries: restored %+v, want %+v", applied, got, want)
		}
		mustClose(t, f)
	}
}
