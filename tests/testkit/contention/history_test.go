package contention

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/history"
)

func TestTheJudgeKnowsACompareAndSet(t *testing.T) {
	free, ann, bob := state{}, state{1, "ann"}, state{1, "bob"}
	for name, c := range map[string]struct {
		ops      []operation
		erasures bool
		want     error
	}{
		"one wins":                       {ops: []operation{{stored, free, ann}, {conflicted, free, bob}, {read, ann, free}}},
		"an unknown write is stored":     {ops: []operation{{unknown, free, ann}, {read, free, free}, {read, ann, free}}},
		"an unknown write is not stored": {ops: []operation{{unknown, free, ann}, {stored, free, bob}, {read, bob, free}}},
		"a conflict after an erasure":    {ops: []operation{{conflicted, free, ann}}, erasures: true},
		"a conflict without a change":    {ops: []operation{{conflicted, free, ann}}, want: history.ErrNotLinear},
		"both win":                       {ops: []operation{{stored, free, ann}, {stored, free, bob}}, erasures: true, want: history.ErrNotLinear},
		"half of a write":                {ops: []operation{{unknown, free, ann}, {read, state{number: 1}, free}}, want: history.ErrNotLinear},
		"a conflict is stored":           {ops: []operation{{conflicted, free, ann}, {read, ann, free}}, erasures: true, want: history.ErrNotLinear},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := NewHistory(c.erasures)
			for _, op := range c.ops {
				time.Sleep(time.Second)
				h.record(device, time.Now(), op)
			}
			if err := h.Check(time.Minute); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}
