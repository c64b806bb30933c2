package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestWhichLogEntriesHoldErasedContent(t *testing.T) {
	stage := assertion.Hash{1}
	successor := claim(5).ContentHash()
	correctsNothing := &assertion.Supersession{Superseded: assertion.Hash{9}, By: &successor}
	entries := []assertion.Entry{
		claim(0), // entry 2
		claim(1),
		&assertion.Admitted{Entry: claim(2), Admission: assertion.Admission{Member: &assertion.Membership{Import: stage, Staged: true}}},
		claim(3),
		&assertion.Publication{Stage: stage, Action: assertion.Discard},
		&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{claim(0).ContentHash()},
			Redactions: []assertion.Redaction{{Position: assertion.Position{Index: 5}, Fields: assertion.OnlyAuthority}}},
		claim(0), // it is refused, and is in the log all the same
		claim(4),
		&assertion.Correction{Claim: claim(5), Supersessions: []*assertion.Supersession{correctsNothing}}, // refused, and no erasure lists it
		&assertion.Admitted{Entry: claim(6), Admission: assertion.Admission{Member: &assertion.Membership{Import: assertion.Hash{2}, Staged: true}}},
		&assertion.Erasure{ID: "f", Reason: "r", Claims: []assertion.Hash{{3}}},
	}
	log := []*raft.Log{entry(1, EncodeFormat(testTime, FormatVersion))}
	for i, e := range entries {
		record, err := assertion.AppendEntry(nil, e)
		succeed(t, err)
		log = append(log, entry(uint64(i+2), EncodeWrite(FormatVersion, testTime, [][]byte{record})))
	}
	f := mustOpen(t, "state", small(vfs.NewMem()))
	defer mustClose(t, f)
	feed(t, f, log, 1)
	logs := raft.NewInmemStore()
	succeed(t, logs.StoreLogs(log))

	holds := map[uint64]bool{2: true, 4: true, 5: true, 8: true, 10: true}
	for first := uint64(1); first <= 12; first++ {
		want := false
		for last := first; last <= 12; last++ {
			want = want || holds[last]
			if got, err := f.LogHoldsErased(t.Context(), logs, first, last); err != nil || got != want {
				t.Errorf("entries %d to %d: %v, %v, want %v", first, last, got, err, want)
			}
		}
	}

	succeed(t, logs.DeleteRange(1, 3))
	if _, err := f.LogHoldsErased(t.Context(), logs, 3, 3); !errors.Is(err, cluster.ErrLogGap) {
		t.Errorf("an entry that is gone: %v", err)
	}
}
