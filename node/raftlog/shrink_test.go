package raftlog

import (
	"bytes"
	"math"
	"sync"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

// cutLog had 400 entries of 16 KiB and has a vote. It returns the entries that are left.
func cutLog(t *testing.T, kind string, left uint64) (*Store, []*raft.Log) {
	t.Helper()
	const last = 400
	logs, err := Open(t.TempDir(), Options{Kind: kind, NoSync: true})
	succeed(t, err)
	t.Cleanup(func() { logs.Close() })

	model := logtest.Entries(1, last, 1)
	for _, entry := range model {
		entry.Data = bytes.Repeat([]byte{byte(entry.Index)}, 16<<10)
	}
	succeed(t, logs.StoreLogs(model), logs.SetUint64([]byte(KeyVoteTerm), 1), logs.Set([]byte(KeyVote), []byte("n2")), logs.DeleteRange(1, last-left))
	return logs, model[last-left:]
}

func TestAMostlyEmptyLogShrinksIfItsCopyFits(t *testing.T) {
	for name, c := range map[string]struct {
		kind              string
		left, spare, room uint64
		shrinks           bool
	}{
		"mostly empty":            {Bolt, 20, 0, 1 << 20, true},
		"empty":                   {Bolt, 0, 0, 1 << 20, true},
		"mostly full":             {Bolt, 300, 0, math.MaxUint64, false},
		"no room for the copy":    {Bolt, 100, 0, 1 << 20, false},
		"the space can be spared": {Bolt, 20, 8 << 20, math.MaxUint64, false},
		"segments":                {WAL, 20, 0, math.MaxUint64, false},
	} {
		t.Run(name, func(t *testing.T) {
			logs, model := cutLog(t, c.kind, c.left)
			before, err := logs.size()
			succeed(t, err, logs.Shrink(t.Context(), c.spare, c.room))

			after, err := logs.size()
			succeed(t, err)
			if c.shrinks && after > 1<<20 || !c.shrinks && after != before {
				t.Errorf("the log had %d bytes, and has %d", before, after)
			}

			logs = reopened(t, logs)
			logtest.MustBe(t, logs, model)
			if vote, err := logs.Get([]byte(KeyVote)); err != nil || string(vote) != "n2" {
				t.Errorf("the vote is %q, %v", vote, err)
			}
		})
	}
}

func TestShrinkingBesideAppendsRemovalsAndAPurgeLosesNothing(t *testing.T) {
	logs, model := cutLog(t, Bolt, 100)
	more := logtest.Entries(401, 500, 1)

	var beside sync.WaitGroup
	errs := make([]error, len(more)+2)
	beside.Go(func() {
		for i, entry := range more {
			errs[i] = logs.StoreLog(entry)
		}
	})
	beside.Go(func() {
		errs[len(more)] = logs.DeleteRange(301, 380)
		errs[len(more)+1] = logs.Purge(t.Context(), 390)
	})
	for range 20 {
		if err := logs.Shrink(t.Context(), 0, math.MaxUint64); err != nil {
			t.Error(err)
		}
	}
	beside.Wait()

	succeed(t, errs...)
	logtest.MustBe(t, reopened(t, logs), append(model[90:], more...))
}
