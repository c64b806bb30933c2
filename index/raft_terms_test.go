package index

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stemedb/stemedb/internal/cluster"
	"pgregory.net/rapid"
)

// The terms that the index gives for an entry hold that of the log, and are one if this
// version has applied all, and the entry itself.
func TestTermsAreRememberedWhereTheyChange(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		db, err := Open("db", Options{FS: vfs.NewMem()})
		if err != nil {
			t.Fatal(err)
		}
		defer db.Close()
		terms := []uint64{0} // of the log's entries
		applied := map[uint64]bool{}
		older := false // an older version, which remembers no terms, took part
		for range rapid.IntRange(1, 10).Draw(t, "batches") {
			b, err := db.NewBatch()
			if err != nil {
				t.Fatal(err)
			}
			for range rapid.IntRange(1, 6).Draw(t, "entries") {
				term := max(terms[len(terms)-1], 1)
				for range rapid.SampledFrom([]int{0, 0, 0, 1, 2}).Draw(t, "leaders") {
					term++
					terms = append(terms, term) // the first entry of a leader is raft's own
				}
				terms = append(terms, term)
				b.SetApplied(cluster.Applied{Index: uint64(len(terms) - 1), Term: term})
				applied[uint64(len(terms)-1)] = true
			}
			if rapid.IntRange(0, 5).Draw(t, "by") == 0 {
				b.termChanges, older = nil, true
			}
			if err := b.Commit(); err != nil {
				t.Fatal(err)
			}
			if err := b.Close(); err != nil {
				t.Fatal(err)
			}
		}
		v, err := db.View()
		if err != nil {
			t.Fatal(err)
		}
		defer v.Close()
		for at := 1; at < len(terms)+2; at++ {
			lowest, highest, err := v.TermsAt(uint64(at))
			if err != nil {
				t.Fatal(err)
			}
			want := terms[min(at, len(terms)-1)]
			if lowest > want || highest < want {
				t.Errorf("entry %d of %d is of term %d, the index says %d to %d", at, len(terms)-1, want, lowest, highest)
			}
			if applied[uint64(at)] && !older && lowest != highest {
				t.Errorf("entry %d of %d: the index does not know which term of %d to %d", at, len(terms)-1, lowest, highest)
			}
			// What raft keeps to itself cannot be mistaken for an entry of the leader before.
			if at < len(terms) && applied[uint64(at-1)] && !applied[uint64(at)] && !older && lowest <= terms[at-1] {
				t.Errorf("entry %d, the first of term %d, might be of term %d", at, want, lowest)
			}
		}
	})
}
