package index

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestAKindIsUsedFromItsFirstKeyOnAndAfterARestart(t *testing.T) {
	options := Options{FS: vfs.NewMem()}
	rest := make([]byte, 48)
	keys := [][]byte{lookup(aboutVote, rest), key(spaceChild, rest), lookup(aboutSettlement, rest), lookup(aboutAlias, rest)}
	check := func(db *DB, written int) {
		t.Helper()
		for i, k := range keys {
			if unused := (&View{db: db}).certainlyLacks(k); unused != (i >= written) {
				t.Errorf("after %d keys, the kind %q is unused: %v", written, k[:2], unused)
			}
		}
	}
	for i, k := range keys {
		db, err := Open("index", options)
		if err != nil {
			t.Fatal(err)
		}
		check(db, i)
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		err = errors.Join(b.readable.Set(k, nil, nil), b.Commit(), b.Close())
		check(db, i+1)
		if err := errors.Join(err, db.Flush(), db.Close()); err != nil {
			t.Fatal(err)
		}
	}
}
