package simulation

import (
	"math/rand/v2"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func TestANodeThatNeedsASlowLinkForItsMajorityIsExcluded(t *testing.T) {
	slow := sim.Link{Rate: 8 << 10}
	for name, c := range map[string]struct {
		state    State
		excluded bool
	}{
		"all links from the leader":    {State{Nodes: 3, Links: links(slow, "01 02")}, true},
		"all links to a follower":      {State{Nodes: 3, Links: links(slow, "02 12")}, true},
		"the only link that is left":   {State{Nodes: 3, Links: map[Direction]sim.Link{{0, 1}: slow, {0, 2}: lost}}, true},
		"three of four links":          {State{Nodes: 5, Links: links(slow, "01 02 03")}, true},
		"in the state that comes next": {State{Nodes: 3, Next: &State{Nodes: 3, Links: links(slow, "01 02")}}, true},
		"two of four links":            {State{Nodes: 5, Links: links(slow, "01 02")}, false},
		"links of 1 Mbit/s":            {State{Nodes: 3, Links: isolate(3, sim.Link{Rate: 128 << 10}, Leader)}, false},
		"a node that is cut off":       {State{Nodes: 3, Links: isolate(3, lost, Leader)}, false},
	} {
		if got := c.state.excluded(); got != c.excluded {
			t.Errorf("%s: excluded is %t", name, got)
		}
	}
}

func TestNoExcludedStateIsDrawn(t *testing.T) {
	// In this state, large writes failed whenever the same node won several elections in a row.
	if s := drawAny(rand.New(rand.NewPCG(20, 5)), 5); !s.excluded() {
		t.Errorf("this state is not excluded:\n%v", s)
	}

	eachState(func(seed uint64, s State) {
		if s.excluded() {
			t.Errorf("seed %d gives\n%v", seed, s)
		}
	})
}
