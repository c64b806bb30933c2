package index

import (
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

// A flush at a pace writes the same tables as one without.
func TestFlushAheadAtAPace(t *testing.T) {
	fs := vfs.NewMem()
	db, err := Open("index", Options{FS: fs})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	batch, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	for i := range 300 {
		a := plain(i)
		if _, err := batch.Assert(a, a.ContentHash(), assertion.Commit{Position: assertion.Position{Index: 1, Offset: uint16(i)}}, assertion.Admission{}); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(batch.Commit(), batch.Close()); err != nil {
		t.Fatal(err)
	}
	if err := db.FlushAhead(64 << 20); err != nil {
		t.Fatal(err)
	}
	if m := db.Metrics(); m.Flush.Count != 1 {
		t.Errorf("%d flushes, want 1", m.Flush.Count)
	}
	if db.files.pace.Load() != nil {
		t.Error("tables are still written slowly after the flush")
	}
	if err := db.Checkpoint("copy"); err != nil {
		t.Fatal(err)
	}
}

// The first flush comes once, when so much is written, and not before: up to three
// sixteenths of a memtable Pebble's own has not come.
func TestTheFirstFlush(t *testing.T) {
	const memTable = 1 << 20
	for after, want := range map[uint64]int64{0: 0, memTable / 16: 1, memTable * 3 / 16: 1} {
		db, err := Open("index", Options{FS: vfs.NewMem(), MemTableBytes: memTable, FirstFlushBytes: after})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		for written := 0; db.written.Load() < memTable/4; written++ {
			fill(t, db, written, 1, 1, plain)
			for deadline := time.Now().Add(10 * time.Second); after > 0 && db.written.Load() >= after && db.Metrics().Flush.Count == 0; time.Sleep(time.Millisecond) {
				if time.Now().After(deadline) {
					t.Fatalf("no flush after %d bytes", db.written.Load())
				}
			}
			if got := db.Metrics().Flush.Count; db.written.Load() < after && got != 0 {
				t.Fatalf("flushed after %d bytes, before %d", db.written.Load(), after)
			}
		}
		if err := db.Flush(); err != nil {
			t.Fatal(err)
		}
		if got := db.Metrics().Flush.Count; got != want+1 {
			t.Errorf("%d flushes before the last with %d bytes, want %d", got-1, after, want)
		}
	}
}

// While there is a pace every byte of a table takes its tokens, and other files none.
func TestPacedFiles(t *testing.T) {
	paced := &pacedFS{FS: vfs.NewMem()}
	defer paced.background.hurry()()
	fast := paced.slow(1) // a byte a second: the burst is all there is
	content := make([]byte, paceBurst)
	for _, name := range []string{"000001.log", "000002.sst"} {
		f, err := paced.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			t.Fatal(err)
		}
		if n, err := f.Write(content); n != len(content) || err != nil {
			t.Errorf("%s: %d bytes written, %v", name, n, err)
		}
		if err := f.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if left := paced.pace.Load().Tokens(); left > paceBurst/2 {
		t.Errorf("%v tokens are left after a table of a whole burst", left)
	}
	fast()
	f, err := paced.Create("000003.sst", vfs.WriteCategoryUnspecified)
	if err != nil {
		t.Fatal(err)
	}
	if n, err := f.Write(make([]byte, 10*paceBurst)); n != 10*paceBurst || err != nil { // would take a month
		t.Errorf("%d bytes written, %v", n, err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestAGentleFlushIsMadeOnlyBesideRequests(t *testing.T) {
	for busy, want := range map[bool]int64{false: 0, true: 1} {
		db, err := Open("index", Options{FS: vfs.NewMem()})
		succeed(t, err)
		var hurried atomic.Bool
		db.files.background.busy = func() bool { return busy }
		db.files.FS = creationWatcher{db.files.FS, func() { hurried.Store(db.files.background.awaited.Load() > 0) }}
		fill(t, db, 0, 300, 100, plain)
		succeed(t, db.FlushGently(t.Context()))
		if got := db.Metrics().Flush.Count; got != want || hurried.Load() {
			t.Errorf("busy: %t: %d flushes, want %d; hurried: %t", busy, got, want, hurried.Load())
		}
		succeed(t, db.Close())
		if err := db.FlushGently(t.Context()); !errors.Is(err, ErrClosed) {
			t.Errorf("after the close: %v", err)
		}
	}
}

type creationWatcher struct {
	vfs.FS
	created func()
}

func (w creationWatcher) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	w.created()
	return w.FS.Create(name, category)
}
