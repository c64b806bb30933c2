package index

import (
	"errors"
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// What an earlier version has counted is taken out once, and again only after an
// earlier version has written to the index. An index without claims by keys that
// nobody owns is left as it is.
func TestVoicesOfNobodyAreTakenOutOnce(t *testing.T) {
	dir := t.TempDir()
	var db *DB
	open := func(batches uint64) {
		t.Helper()
		var err error
		if db, err = Open(dir, Options{Logger: slog.New(slog.DiscardHandler)}); err != nil {
			t.Fatal(err)
		}
		if got := db.Commits(); got != batches {
			t.Errorf("%d batches were written as the index was opened, want %d", got, batches)
		}
	}
	reopen := func(batches uint64) {
		t.Helper()
		if err := errors.Join(db.Flush(), db.Close()); err != nil {
			t.Fatal(err)
		}
		open(batches)
	}
	note := func() []byte {
		t.Helper()
		raw, err := db.get(db.db, keySilent)
		if err != nil && !errors.Is(err, pebble.ErrNotFound) {
			t.Fatal(err)
		}
		return raw
	}
	voices := func() (n uint64) {
		t.Helper()
		v, err := db.View()
		if err != nil {
			t.Fatal(err)
		}
		defer v.Close()
		tally, err := v.Tally("one", "value", testNow)
		if err != nil {
			t.Fatal(err)
		}
		for i := range tally.Values {
			n += tally.Values[i].Voices()
		}
		return n
	}
	open(0)
	defer func() { db.Close() }()
	fill(t, db, 0, 100, 100, one)
	reopen(0)
	if note() != nil {
		t.Error("an index without such claims has a note on them")
	}
	const nobodys = 2*silenceBatch + 1
	fill(t, db, 100, nobodys, 500, func(i int) *assertion.Assertion {
		a := one(i)
		a.Signatures[0].AgentID = assertion.OwnerlessAgents()[i%2]
		return a
	})
	if got := voices(); got != 100 {
		t.Errorf("%d voices, want 100", got)
	}
	asBefore := func() { // as an earlier version would have left the index
		t.Helper()
		batch, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		batch.head.silent = false
		for i := 100; i < 100+nobodys; i++ {
			a := one(i)
			s, err := batch.find(a.ContentHash())
			if err == nil {
				err = batch.legacy.(*legacyBatch).hear(s, s.claim.Signatures[0].AgentID)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		applied := batch.Applied()
		applied.Index++
		batch.SetApplied(applied)
		if err := errors.Join(batch.Commit(), batch.Close()); err != nil {
			t.Fatal(err)
		}
	}
	asBefore()
	if got := voices(); got != 100+nobodys {
		t.Errorf("%d voices, want those of nobody too: the test shows nothing", got)
	}
	reopen(3) // 1001 claims of one key and 1000 of the other
	if got := voices(); got != 100 {
		t.Errorf("%d voices, want 100", got)
	}
	fill(t, db, 5000, 10, 10, one)
	reopen(0)
	if got := voices(); got != 110 {
		t.Errorf("%d voices, want 110", got)
	}
	asBefore()
	reopen(3)
	if got := voices(); got != 110 {
		t.Errorf("%d voices, want 110", got)
	}
}
