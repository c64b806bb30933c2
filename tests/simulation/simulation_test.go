package simulation

import (
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// The defaults are what make test tries. make simulate sets all of these.
var (
	firstSeed = flag.Uint64("seed", 1, "the seed of the first state, from which the others count up; 0 draws a new one")
	states    = flag.Int("states", 2, "how many states to try for each number of nodes")
	sizes     = flag.String("nodes", "3", "numbers of nodes, with commas between them")
	repeat    = flag.Int("repeat", 1, "how often to try each state")
	showLogs  = flag.Bool("logs", false, "print the logs of the nodes")
)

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
				if outcome.Unserved != "" {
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

var (
	ended = sim.Link{New: sim.Refuse, Open: sim.Reset, LosePackets: true}
	lost  = sim.Link{New: sim.Hang, Open: sim.Stall, LosePackets: true}
)

func TestServiceReturns(t *testing.T) {
	for name, s := range map[string]State{
		"the leader ends":                {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, ended, Leader)},
		"the leader is lost":             {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, lost, Leader), LargeWriteAfter: true},
		"all connections stall":          {Nodes: 3, Majority: []Role{1, 2}, Links: isolate(3, sim.Link{Open: sim.Stall}, 1, 2), LargeWriteBefore: true},
		"a follower's resolver hangs":    {Nodes: 3, Majority: []Role{Leader, 1}, Resolvers: map[Role]sim.RequestFault{2: sim.Hang}},
		"the leader and another of five": {Nodes: 5, Majority: []Role{2, 3, 4}, Links: isolate(5, ended, Leader, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			if outcome := Try(t, s, nil); outcome.Unserved != "" {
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
