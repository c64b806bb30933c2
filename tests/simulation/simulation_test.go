package simulation

import (
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The defaults are what make test tries. make simulate sets all of these.
var (
	firstSeed = flag.Uint64("seed", 1, "the seed of the first state, from which the others count up; 0 draws a new one")
	states    = flag.Int("states", 2, "how many states to try for each number of nodes")
	sizes     = flag.String("nodes", "3", "numbers of nodes, with commas between them")
	repeat    = flag.Int("repeat", 1, "how often to try each state")
	showLogs  = flag.Bool("logs", false, "print the logs of the nodes")
)

// make simulate runs this test with other flags.
var _ = suite.Alone(TestRandomStates)

func TestRandomStates(t *testing.T) {
	if *states < 1 || *repeat < 1 {
		t.Fatalf("STATES is %d and REPEAT is %d: both must be at least 1", *states, *repeat)
	}
	var counts []int
	for size := range strings.SplitSeq(*sizes, ",") {
		count, err := strconv.Atoi(size)
		if err != nil || count < 3 || count > 9 {
			t.Fatalf("NODES is %q: give numbers from 3 to 9 with commas between them, such as 3,5", *sizes)
		}
		counts = append(counts, count)
	}
	first := *firstSeed
	if first == 0 {
		first = 1 + uint64(rand.Uint32())
	}
	fmt.Printf("Simulating with SEED=%d STATES=%d NODES=%s\n", first, *states, *sizes)
	var summaries []string
	for _, nodes := range counts {
		began := time.Now()
		summary := tryStates(t, first, nodes)
		summaries = append(summaries, fmt.Sprintf("%d nodes: %v. That took %v.", nodes, summary, time.Since(began).Round(time.Second)))
		if summary.Failed() {
			t.Fail()
		}
	}
	fmt.Printf("\n%s\n", strings.Join(summaries, "\n"))
}

// tryStates prints each state that fails as soon as it does.
func tryStates(t *testing.T, first uint64, nodes int) *Summary {
	var log io.Writer
	if *showLogs {
		log = os.Stdout
	}
	summary := new(Summary)
	for i := range uint64(*states) {
		seed := first + i
		state := Draw(seed, nodes)
		for range *repeat {
			t.Run(fmt.Sprintf("nodes=%d,seed=%d", nodes, seed), func(t *testing.T) {
				outcome := Try(t, state, log)
				summary.Add(outcome)
				if outcome.Failed() {
					fmt.Printf("\n%s", Report(seed, state, outcome))
				}
			})
		}
	}
	return summary
}

// isolate gives all links from and to some nodes a fault.
func isolate(nodes int, fault sim.Link, roles ...Role) map[Direction]sim.Link {
	links := map[Direction]sim.Link{}
	for _, d := range directions(nodes) {
		for _, r := range roles {
			if d.From == r || d.To == r {
				links[d] = fault
			}
		}
	}
	return links
}

// links gives a fault to some links. "01" is the one from the leader to follower 1.
func links(fault sim.Link, pairs string) map[Direction]sim.Link {
	all := map[Direction]sim.Link{}
	for pair := range strings.FieldsSeq(pairs) {
		all[Direction{Role(pair[0] - '0'), Role(pair[1] - '0')}] = fault
	}
	return all
}

var (
	refused = sim.Link{New: sim.Refuse}
	closed  = sim.Link{New: sim.Refuse, Open: sim.Reset}
	ended   = sim.Link{New: sim.Refuse, Open: sim.Reset, LosePackets: true}
	lost    = sim.Link{New: sim.Hang, Open: sim.Stall, LosePackets: true}
)

func TestServiceReturns(t *testing.T) {
	for name, s := range map[string]State{
		"the leader ends":                {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, ended, Leader)},
		"the leader is lost":             {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, lost, Leader), LargeWriteAfter: true},
		"all connections stall":          {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, sim.Link{Open: sim.Stall}, 1, 2), LargeWriteBefore: true},
		"a follower's resolver hangs":    {Nodes: 3, Majority: []Role{Leader, 1}, Resolvers: map[Role]sim.RequestFault{2: sim.Hang}},
		"the leader and another of five": {Nodes: 5, Majority: []Role{2, 3, 4}, Links: isolate(5, ended, Leader, 1)},

		"the leader can open no connection":                                 {Nodes: 3, Majority: []Role{1, 2}, Links: links(refused, "01 02"), LargeWriteAfter: true},
		"the leader's resolver fails":                                       {Nodes: 3, Majority: []Role{1, 2}, Resolvers: map[Role]sim.RequestFault{Leader: sim.Refuse}},
		"nobody can call the leader":                                        {Nodes: 3, Majority: []Role{1, 2}, Links: links(closed, "10 20")},
		"only a replica can call the leader":                                {Nodes: 3, Majority: []Role{1, 2}, Links: links(closed, "10 20"), Replica: true},
		"the followers cannot dial each other, and the leader ends":         {Nodes: 3, Majority: []Role{Leader, 1}, Links: links(refused, "12 21")},
		"the followers can open no connection to the leader":                {Nodes: 3, Majority: []Role{1, 2}, Links: links(refused, "10 20")},
		"the leader cannot call one follower, and the other cannot call it": {Nodes: 3, Majority: []Role{1, 2}, Links: links(closed, "01 20")},
		"two of five cannot be called":                                      {Nodes: 5, Majority: []Role{2, 3, 4}, Links: links(closed, "20 30 40 21 31 41")},
		"a node that nobody can call is the first to stand for election": {Nodes: 3, Majority: []Role{Leader, 1}, Links: map[Direction]sim.Link{
			{0, 2}: closed, {1, 2}: closed, {0, 1}: {Open: sim.Stall}, {1, 0}: {Open: sim.Stall},
		}},
		"the followers lose each other while their calls to the leader stall": {Nodes: 3, Majority: []Role{Leader, 1}, Links: map[Direction]sim.Link{
			{1, 2}: lost, {2, 1}: lost, {0, 2}: {Open: sim.Stall}, {1, 0}: {Open: sim.Stall}, {2, 0}: {Open: sim.Stall},
		}},
		"one follower is far away, and the other cannot call the leader": {Nodes: 3, Majority: []Role{1, 2}, Links: map[Direction]sim.Link{
			{0, 1}: {Delay: 2 * time.Second}, {1, 0}: {Delay: 2 * time.Second}, {2, 0}: closed,
		}},
	} {
		t.Run(name, func(t *testing.T) {
			if outcome := Try(t, s, nil); outcome.Failed() {
				t.Errorf("%v\n%v", s, outcome)
			}
		})
	}
}

// No cluster could serve in this state, so it stays an outage however good the nodes become.
func TestAnOutageIsNoticed(t *testing.T) {
	outcome := Try(t, State{Nodes: 3, Majority: []Role{Leader, 1}, Links: isolate(3, ended, 1, 2)}, nil)
	if outcome.Unserved != SmallWrite || outcome.Took < Patience || !strings.Contains(outcome.String(), "and answered: ") {
		t.Errorf("while no node reaches another: %v", outcome)
	}
}

func TestALeaderStaysIfMakingWayWouldNotHelp(t *testing.T) {
	everyResolver := map[Role]sim.RequestFault{0: sim.Hang, 1: sim.Hang, 2: sim.Refuse}
	for name, c := range map[string]struct {
		state     State
		unhealthy []Role
	}{
		"an idle cluster":                           {},
		"slow links":                                {state: State{Links: isolate(3, sim.Link{Delay: 100 * time.Millisecond, Rate: 128 << 10}, Leader), Busy: true}},
		"no resolver works":                         {state: State{Resolvers: everyResolver}},
		"a follower's certificate has expired":      {State{Links: isolate(3, refused, 2)}, []Role{2}},
		"a follower takes no new connection":        {State{Links: links(refused, "02 12")}, []Role{2}},
		"the leader serves on its open connections": {State{Links: links(refused, "10 20")}, []Role{Leader}},
		"the followers can call nobody":             {State{Links: links(closed, "10 20 12 21")}, []Role{Leader, 1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c.state.Nodes = 3
				nodes := startCluster(t, c.state, nil)
				nodes.warmUp(t, c.state)
				leader := nodes.members[Leader]
				term := leader.Cluster().Term
				nodes.enter(c.state)
				ctx, cancel := context.WithTimeout(t.Context(), Patience)
				defer cancel()
				var clients sync.WaitGroup
				nodes.startClients(ctx, &clients, c.state)
				time.Sleep(healthDelay)
				for _, seen := range leader.Cluster().Members {
					r := Role(slices.IndexFunc(nodes.members, func(m member) bool { return m.ID() == seen.NodeID }))
					if (seen.Problem != "") != slices.Contains(c.unhealthy, r) {
						t.Errorf("the problem of %v is %q", r, seen.Problem)
					}
				}
				<-ctx.Done()
				clients.Wait()
				if err := nodes.prepare(LargeWrite)(t.Context(), leader.Node); err != nil || leader.Cluster().Term != term {
					t.Errorf("the term has gone from %d to %d, and a large write ends with %v", term, leader.Cluster().Term, err)
				}
			})
		})
	}
}

func TestLargeWritesDoNotEachWaitForADialThatHangs(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		s := State{Nodes: 3, Links: links(sim.Link{New: sim.Hang}, "10 20")}
		nodes := startCluster(t, s, nil)
		nodes.warmUp(t, s)
		nodes.enter(s)
		began := time.Now()
		for range 5 {
			if err := nodes.prepare(LargeWrite)(t.Context(), nodes.members[1].Node); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("five writes took %v of simulated time", took)
		}
	})
}
