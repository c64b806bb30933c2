package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestTheCommandOfASlice(t *testing.T) {
	raw := EncodeSlice(testTime, 4711)
	if c, err := decodeCommand(raw); err != nil || c.kind != commandSlice || c.steps != 4711 || c.now != testTime {
		t.Errorf("decoded as %+v, %v", c, err)
	}
	for _, bad := range [][]byte{raw[:len(raw)-1], append(EncodeSlice(testTime, 1), 0)} {
		if _, err := decodeCommand(bad); !errors.Is(err, errMalformed) {
			t.Errorf("a slice of %d bytes: %v", len(bad), err)
		}
	}
}

// A slice reads what earlier entries have stored, so it must not matter whether they share its batch.
func TestSlicesDoTheSameHoweverTheLogIsBatched(t *testing.T) {
	logs := append(testLog(t, 40), entry(100, EncodeFormat(testTime+100, index.SliceFormat)))
	add := func(command []byte) { logs = append(logs, entry(logs[len(logs)-1].Index+1, command)) }
	succession := &assertion.Succession{Timestamp: testTime}
	succession.Sign(claimtest.Key(0), claimtest.Key(1))
	revocation := &assertion.Revocation{AgentID: assertion.AgentOf(claimtest.Key(2)), Timestamp: testTime, After: &assertion.LogPoint{}}
	for i, e := range []assertion.Entry{succession, &assertion.Admitted{Entry: revocation, Admission: assertion.Admission{Authority: "ops"}}} {
		raw, err := assertion.AppendEntry(nil, e)
		succeed(t, err)
		add(EncodeWrite(FormatVersion, testTime+100, [][]byte{raw}))
		for n := range 20 {
			add(EncodeWrite(FormatVersion, testTime+100, [][]byte{record(t, claim(1000+100*i+n))}))
			add(EncodeSlice(testTime+100, 40))
		}
	}
	// after applies the log, and describes the state after some of its entries.
	after := func(entries, size int) (outline, cluster.Work, []*assertion.Tally) {
		f := mustOpen(t, "a", small(vfs.NewMem()))
		defer mustClose(t, f)
		feed(t, f, logs[:entries], size)
		view, err := f.View()
		succeed(t, err)
		defer view.Close()
		if work := view.Work(); work.Jobs > 0 {
			return outlineOf(f), work, nil
		}
		return outlineOf(f), cluster.Work{}, talliesOf(t, f)
	}
	halfway := len(logs) - 35
	add(EncodeSlice(testTime+100, index.SliceSteps))
	add(EncodeSlice(testTime+100, index.SliceSteps))
	for _, entries := range []int{halfway, len(logs)} {
		wantState, wantWork, wantTallies := after(entries, 1)
		if busy := wantWork.Jobs > 0 && wantWork.Claims > 0; busy != (entries == halfway) {
			t.Fatalf("after %d entries the work is %+v", entries, wantWork)
		}
		for _, size := range []int{2, 7, entries} {
			state, work, tallies := after(entries, size)
			if state != wantState || work != wantWork || !cmp.Equal(tallies, wantTallies, cmp.Comparer(assertion.ObjectValue.Equal)) {
				t.Errorf("%d entries in batches of %d leave %+v and %+v, want %+v and %+v, with the same tallies", entries, size, state, work, wantState, wantWork)
			}
		}
	}
}
