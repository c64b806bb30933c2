package index

import (
	"errors"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func openView(t *testing.T, db *DB) *View {
	t.Helper()
	v, err := db.View()
	succeed(t, err)
	return v
}

func TestViewsHaveTheHeadOfTheirSnapshot(t *testing.T) {
	db, err := Open(t.TempDir(), Options{})
	succeed(t, err)
	defer db.Close()
	compare := func() {
		v, err := db.View()
		if err != nil {
			t.Error(err)
			return
		}
		defer v.Close()
		stored, err := db.readHead(v.snapshot)
		if err != nil || !reflect.DeepEqual(stored, v.head) {
			t.Errorf("the view says entry %d and %d claims, its snapshot %+v, %v", v.Applied().Index, v.Count(), stored, err)
		}
	}
	compare()
	var ended atomic.Bool
	var readers sync.WaitGroup
	for range 4 {
		readers.Go(func() {
			for !ended.Load() && !t.Failed() {
				compare()
			}
		})
	}
	fill(t, db, 0, 2000, 1, plain)
	ended.Store(true)
	readers.Wait()
	compare()
}

func TestOnlyTheWriterOpensAndClosesSnapshots(t *testing.T) {
	db, err := Open("db", Options{FS: vfs.NewMem()})
	succeed(t, err)
	defer db.Close()
	expect := func(when string, want int) {
		t.Helper()
		if open := db.Metrics().Snapshots.Count; open != want {
			t.Errorf("%s, %d snapshots are open, want %d", when, open, want)
		}
	}
	fill(t, db, 0, 10, 1, plain)
	expect("after commits without readers", 1)
	first, second := openView(t, db), openView(t, db)
	expect("with two views of one commit", 1)
	fill(t, db, 10, 10, 1, plain)
	expect("after later commits", 2)
	succeed(t, errors.Join(first.Close(), first.Close()))
	fill(t, db, 20, 1, 1, plain)
	expect("while the second view is open", 2)
	if _, err := second.Get(plain(9).ContentHash()); err != nil {
		t.Errorf("the second view has lost a claim: %v", err)
	}
	if _, err := second.Get(plain(10).ContentHash()); err == nil {
		t.Error("the second view shows a later claim")
	}
	succeed(t, second.Close())
	expect("after the last reader has left", 2)
	fill(t, db, 21, 1, 1, plain)
	expect("after the next commit", 1)
}

func TestCloseWaitsForTheViewsOfEveryCommit(t *testing.T) {
	db, err := Open("db", Options{FS: vfs.NewMem()})
	succeed(t, err)
	var views []*View
	for i := range 3 {
		fill(t, db, i, 1, 1, plain)
		views = append(views, openView(t, db))
	}
	closed := make(chan error, 1)
	go func() { closed <- db.Close() }()
	wait.For(t, "new views are refused", func() bool {
		v, err := db.View()
		if err == nil {
			succeed(t, v.Close())
		}
		return errors.Is(err, ErrClosed)
	})
	for _, i := range []int{1, 2, 0} {
		if len(closed) > 0 {
			t.Fatalf("the index was closed before view %d", i)
		}
		_, err := views[i].Get(plain(i).ContentHash())
		succeed(t, errors.Join(err, views[i].Close()))
	}
	succeed(t, <-closed) // Pebble fails if a snapshot is left open
}
