package index

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// Keys are few, so that they are overwritten. Some are equal in all that a sortKey holds, or
// differ only by a trailing zero.
func TestSortedBatchHasTheEffectOfItsParts(t *testing.T) {
	keys := rapid.Custom(func(t *rapid.T) []byte {
		return []byte(rapid.SampledFrom([]string{"c", "h", "es", "eo"}).Draw(t, "kind") +
			rapid.SampledFrom([]string{"", "\x00", "b", "0123456789abcdefg", "0123456789abcdefh"}).Draw(t, "rest"))
	})
	var s sorter // one for all runs, as it is for all batches
	rapid.Check(t, func(t *rapid.T) {
		db, err := pebble.Open("db", &pebble.Options{FS: vfs.NewMem(), DisableWAL: true})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		for _, k := range rapid.SliceOf(keys).Draw(t, "stored") {
			err = errors.Join(err, db.Set(k, []byte("stored"), pebble.NoSync))
		}
		parts := []*pebble.Batch{db.NewBatch(), db.NewBatch()}
		for i := range rapid.IntRange(0, 60).Draw(t, "writes") {
			to, k := parts[rapid.IntRange(0, 1).Draw(t, "part")], keys.Draw(t, "key")
			switch rapid.IntRange(0, 99).Draw(t, "kind") {
			case 50:
				err = errors.Join(err, to.DeleteRange(k, upperBound(k), nil))
			case 0, 1, 2, 3:
				err = errors.Join(err, to.Delete(k, nil))
			default:
				err = errors.Join(err, to.Set(k, []byte{byte(i)}, nil))
			}
		}
		got, want := db.NewIndexedBatch(), db.NewIndexedBatch()
		if err := errors.Join(err, s.merge(got, parts...), want.Apply(parts[0], nil), want.Apply(parts[1], nil)); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(pairsOf(t, want), pairsOf(t, got)); diff != "" {
			t.Fatal(diff)
		}
	})
}

func pairsOf(t *rapid.T, r pebble.Reader) map[string]string {
	it, err := r.NewIter(nil)
	if err != nil {
		t.Fatal(err)
	}
	pairs := map[string]string{}
	for it.First(); it.Valid(); it.Next() {
		pairs[string(it.Key())] = string(it.Value())
	}
	if err := it.Close(); err != nil {
		t.Fatal(err)
	}
	return pairs
}
