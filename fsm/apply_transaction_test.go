package fsm

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Its author could not tell from the log index that a write had followed it in the same entry.
func TestATransactionComesAfterTheOtherWritesOfItsEntry(t *testing.T) {
	const sameCell = 7 * 13 * 5 // claims that are so far apart share their question, source and signer
	transaction := func(claims ...*assertion.Assertion) []byte {
		raw, err := assertion.AppendEntry(nil, &assertion.Transaction{Claims: claims, Admissions: make([]assertion.Admission, len(claims))})
		if err != nil {
			t.Fatal(err)
		}
		return raw
	}
	records := [][]byte{transaction(claim(1), claim(2)), transaction(claim(3), claim(4)), record(t, claim(2+sameCell)), transaction(claim(5)), transaction(claim(4 + sameCell))}

	f := mustOpen(t, "a", small(vfs.NewMem()))
	defer mustClose(t, f)
	response := f.ApplyBatch([]*raft.Log{entry(1, EncodeWrite(FormatVersion, testTime, records))})[0].(*Response)
	if response.Err != nil {
		t.Fatal(response.Err)
	}
	for i, want := range []cluster.Outcome{cluster.Outdated, cluster.Created, cluster.Created, cluster.Created, cluster.Outdated} {
		if got := response.Results[i].Outcome; got != want {
			t.Errorf("record %d: %s, want %s", i, got, want)
		}
	}

	v, err := f.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	last := -1
	for _, n := range []int{2 + sameCell, 3, 4, 5} {
		stored, err := v.Get(claim(n).ContentHash())
		if err != nil {
			t.Fatal(err)
		}
		if int(stored.Commit.Offset) <= last {
			t.Errorf("claim %d has the offset %d, after %d", n, stored.Commit.Offset, last)
		}
		last = int(stored.Commit.Offset)
	}
}
