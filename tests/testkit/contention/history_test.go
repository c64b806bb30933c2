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
	const since = 10
	write := func(result outcome, next state) operation {
		return operation{outcome: result, seen: free, next: next, since: since}
	}
	see := func(seen state) operation { return operation{outcome: read, seen: seen} }

	// The clock of synctest begins here, and the first operation ends a second later.
	start := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	between := []Erasure{{since + 1, start.Add(time.Second)}}
	outside := []Erasure{{since, start}, {since + 1, start.Add(2 * time.Second)}}

	for name, c := range map[string]struct {
		ops      []operation
		erasures []Erasure
		want     error
	}{
		"one wins":                       {ops: []operation{write(stored, ann), write(conflicted, bob), see(ann)}},
		"an unknown write is stored":     {ops: []operation{write(unknown, ann), see(free), see(ann)}},
		"an unknown write is not stored": {ops: []operation{write(unknown, ann), write(stored, bob), see(bob)}},
		"a conflict after an erasure":    {ops: []operation{write(conflicted, ann)}, erasures: between},
		"a conflict between erasures":    {ops: []operation{write(conflicted, ann)}, erasures: outside, want: history.ErrNotLinear},
		"a conflict without a change":    {ops: []operation{write(conflicted, ann)}, want: history.ErrNotLinear},
		"both win":                       {ops: []operation{write(stored, ann), write(stored, bob)}, erasures: between, want: history.ErrNotLinear},
		"half of a write":                {ops: []operation{write(unknown, ann), see(state{number: 1})}, want: history.ErrNotLinear},
		"a conflict is stored":           {ops: []operation{write(conflicted, ann), see(ann)}, erasures: between, want: history.ErrNotLinear},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := NewHistory()
			for _, op := range c.ops {
				time.Sleep(time.Second)
				h.record(device, time.Now(), op)
			}
			if err := h.Check(time.Minute, c.erasures...); !errors.Is(err, c.want) {
				t.Errorf("%s: got %v, want %v", name, err, c.want)
			}
		})
	}
}
