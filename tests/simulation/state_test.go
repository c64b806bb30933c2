package simulation

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// eachState calls check with the states of many seeds.
func eachState(check func(seed uint64, s State)) {
	for _, nodes := range []int{3, 4, 5} {
		for seed := range uint64(500) {
			check(seed, Draw(seed, nodes))
		}
	}
}

func TestSomeMajorityCanAlwaysConnectFreely(t *testing.T) {
	eachState(func(seed uint64, s State) {
		if 2*len(slices.Compact(slices.Clone(s.Majority))) <= s.Nodes {
			t.Fatalf("seed %d has no majority:\n%v", seed, s)
		}
		for _, from := range s.Majority {
			for _, to := range s.Majority {
				link := s.Links[Direction{from, to}]
				if link != (sim.Link{Open: link.Open}) || s.Resolvers[from] != "" {
					t.Fatalf("seed %d: %v cannot connect freely to %v:\n%v", seed, from, to, s)
				}
			}
		}
	})
}

func TestTheSameSeedGivesTheSameState(t *testing.T) {
	different := map[string]bool{}
	eachState(func(seed uint64, s State) {
		again := Draw(seed, s.Nodes)
		if !reflect.DeepEqual(s, again) || s.String() != again.String() {
			t.Fatalf("seed %d gives\n%v\nand then\n%v", seed, s, again)
		}
		different[s.String()] = true
	})
	if len(different) < 1200 {
		t.Errorf("1,500 seeds give only %d different states", len(different))
	}
}

func TestEveryStateHasAFaultAndEveryFaultHitsTheLeader(t *testing.T) {
	outgoing := map[sim.Link]bool{}
	incoming := map[sim.Link]bool{}
	resolvers := map[sim.RequestFault]bool{}
	eachState(func(seed uint64, s State) {
		if len(s.Links)+len(s.Resolvers) == 0 {
			t.Errorf("seed %d has no fault", seed)
		}
		outgoing[s.Links[Direction{Leader, 1}]] = true
		incoming[s.Links[Direction{1, Leader}]] = true
		resolvers[s.Resolvers[Leader]] = true
	})
	for _, fault := range linkFaults {
		if !outgoing[fault] || !incoming[fault] {
			t.Errorf("%v: from the leader %t, to it %t", fault, outgoing[fault], incoming[fault])
		}
	}
	if !resolvers[sim.Refuse] || !resolvers[sim.Hang] {
		t.Errorf("the leader's resolver has only these faults: %v", resolvers)
	}
}

func TestAReportHasTheStateAndTheCommand(t *testing.T) {
	state := State{
		Nodes: 3, Majority: []Role{1, 2}, LargeWriteAfter: true,
		Resolvers: map[Role]sim.RequestFault{Leader: sim.Hang},
		Links:     map[Direction]sim.Link{{2, Leader}: {Delay: time.Second}, {Leader, 1}: {New: sim.Refuse, Open: sim.Stall}},
	}
	const want = `Seed 7:
    3 nodes, of which clients reach: follower 1, follower 2
    leader: its resolver hangs
    leader → follower 1: new connections are refused, open connections stall
    follower 2 → leader: a delay of 1s
    the leader gets a large write as the faults begin
  Outcome:
    no default read succeeded within 30s
    a line about a node
  To repeat it: make simulate SEED=7 STATES=1 NODES=3 REPEAT=10
`
	if got := Report(7, state, Outcome{Unserved: Read, Took: Patience, Nodes: []string{"a line about a node"}}); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestASummaryCountsOutagesByKind(t *testing.T) {
	var s Summary
	s.Add(Outcome{Took: 7 * time.Second})
	s.Add(Outcome{Took: 3 * time.Second})
	if s.Failed() {
		t.Errorf("it has failed: %v", &s)
	}
	for _, r := range []Request{LargeWrite, SmallWrite, LargeWrite} {
		s.Add(Outcome{Unserved: r, Took: Patience})
	}
	const want = "service returned in 2 of 5 runs, at the latest after 7s; no small write in 1; no large write in 2"
	if !s.Failed() || s.String() != want {
		t.Errorf("failed: %t; %v", s.Failed(), &s)
	}
}
