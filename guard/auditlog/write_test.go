package auditlog

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"
)

func check(t rapid.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func keepAll(data []byte) []byte { return data }

// keys counts all keys of a log's entries, whether its reads would find them or not.
func keys(t rapid.TB, l *Log) (n int) {
	t.Helper()
	it, err := l.db.NewIter(nil)
	check(t, err)

	for ok := it.First(); ok; ok = it.Next() {
		if !slices.Equal(it.Key(), keyOpen) {
			n++
		}
	}
	check(t, it.Close())
	return n
}

func TestALogHoldsExactlyItsNewestEntries(t *testing.T) {
	agents, bounds := rapid.SampledFrom([]string{"", "ann", "anna"}), rapid.SampledFrom([]int{1, 5, entriesPerCommit + 1})
	rapid.Check(t, func(t *rapid.T) {
		options := Options{FS: vfs.NewMem(), MaxEntries: bounds.Draw(t, "bound"), Now: func() time.Time { return time.Unix(1, 0) }}
		l, err := Open("node/audit", options)
		check(t, err)
		defer func() { check(t, l.Close()) }()

		var kept []Entry // newest first
		for range 8 {
			switch rapid.IntRange(0, 5).Draw(t, "step") {
			case 0:
				check(t, l.Close())
				options.MaxEntries = bounds.Draw(t, "bound")
				l, err = Open("node/audit", options)
				check(t, err)
			case 1:
				check(t, l.Redact(t.Context(), "1", keepAll))
			}

			agent := agents.Draw(t, "agent")
			for range rapid.SampledFrom([]int{1, 3, entriesPerCommit + 2}).Draw(t, "entries") {
				id, _ := l.Record(agent, nil)
				kept = slices.Insert(kept, 0, Entry{ID: id, Agent: agent})
			}
			kept = kept[:min(len(kept), options.MaxEntries)]

			agent = agents.Draw(t, "whose")
			oldest := kept[len(kept)-1].ID
			before := rapid.SampledFrom([]uint64{0, 1, oldest - 1, oldest, oldest + 1, kept[0].ID}).Draw(t, "before")
			want := slices.DeleteFunc(slices.Clone(kept), func(e Entry) bool { return agent != "" && e.Agent != agent || before != 0 && e.ID >= before })
			got, err := l.Page(agent, before, len(kept)+1)
			check(t, err)
			if fmt.Sprint(got) != fmt.Sprint(want) {
				t.Fatalf("got %v, want %v", got, want)
			}

			withAgent := slices.DeleteFunc(slices.Clone(kept), func(e Entry) bool { return e.Agent == "" })
			if n := keys(t, l); n != len(kept)+len(withAgent) {
				t.Fatalf("%d keys for %d entries, of which %d have an agent", n, len(kept), len(withAgent))
			}
		}
	})
}

func TestTheSpareKeysOfAnOlderVersionGo(t *testing.T) {
	fs := vfs.NewMem()
	l := open(t, fs, 4)
	id, _ := l.Record("", nil)
	check(t, l.db.Set(agentKey("", id), nil, pebble.NoSync))
	check(t, l.Close())

	l = open(t, fs, 4)
	defer l.Close()
	if n := keys(t, l); n != 1 {
		t.Errorf("%d keys for one entry", n)
	}
}

func TestEntriesAreWrittenInGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := open(t, vfs.NewMem(), 1000)
		defer l.Close()
		expect := func(when string, want int) {
			synctest.Wait()
			l.writing.Lock()
			defer l.writing.Unlock()
			if l.count != want {
				t.Errorf("%s, %d entries are written, want %d", when, l.count, want)
			}
		}

		for range 3 {
			l.Record("", nil)
			expect("at first", 0)
		}
		time.Sleep(gatherFor)
		expect("after a while", 3)

		for range entriesPerCommit {
			l.Record("", nil)
		}
		expect("after a burst", 3+entriesPerCommit)
	})
}
