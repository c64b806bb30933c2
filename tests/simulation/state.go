package simulation

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// Role names a node by what it is when the faults begin: the Leader, or a follower with a number from 1.
type Role int

// Leader is the node that leads when the faults begin.
const Leader Role = 0

// String implements fmt.Stringer.
func (r Role) String() string {
	if r == Leader {
		return "leader"
	}
	return fmt.Sprintf("follower %d", int(r))
}

// Direction names the link from one node to another.
type Direction struct{ From, To Role }

// State is a set of faults that begin at one moment and last.
type State struct {
	Nodes int
	// Majority are the nodes that clients reach.
	Majority []Role
	// Links and Resolvers hold only those that have a fault.
	Links     map[Direction]sim.Link
	Resolvers map[Role]sim.RequestFault
	// LargeWriteBefore sends the leader a large write before the faults, which opens the connections for
	// large messages. LargeWriteAfter sends it one just after they begin.
	LargeWriteBefore bool
	LargeWriteAfter  bool
	// Busy lets every node take a small write each second.
	Busy bool
	// Replica adds a read replica, whose links are sound.
	Replica bool
	// Change is made to the members as the faults begin.
	Change Change
	// Next, if not nil, has the Majority, Links and Resolvers that replace these once service has returned.
	Next *State
	// Victim ends at last, if the cluster says that it may lose a voter.
	Victim Role
}

// Change is a change of the members that leaves a majority which can connect freely. The zero value is none.
type Change string

// The changes.
const (
	Join   Change = "a new voter with sound links joins"
	Remove Change = "the last voter outside the majority is removed"
)

// String describes the state, with a line for each fact.
func (s State) String() string {
	var majority []string
	for _, r := range s.Majority {
		majority = append(majority, r.String())
	}
	lines := []string{fmt.Sprintf("%d nodes, of which clients reach: %s", s.Nodes, strings.Join(majority, ", "))}
	for r := range Role(s.Nodes) {
		switch s.Resolvers[r] {
		case sim.Refuse:
			lines = append(lines, fmt.Sprintf("%v: its resolver fails", r))
		case sim.Hang:
			lines = append(lines, fmt.Sprintf("%v: its resolver hangs", r))
		}
	}
	for _, d := range directions(s.Nodes) {
		if link, faulty := s.Links[d]; faulty {
			lines = append(lines, fmt.Sprintf("%v → %v: %v", d.From, d.To, link))
		}
	}
	if s.LargeWriteBefore {
		lines = append(lines, "the leader has taken a large write before the faults")
	}
	if s.LargeWriteAfter {
		lines = append(lines, "the leader gets a large write as the faults begin")
	}
	if s.Busy {
		lines = append(lines, "every node gets a write each second")
	}
	if s.Replica {
		lines = append(lines, "there is a read replica")
	}
	if s.Change != "" {
		lines = append(lines, string(s.Change))
	}
	if s.Next != nil {
		lines = append(lines, "then "+s.Next.String())
	}
	return strings.Join(lines, "\n")
}

// directions lists the links of a cluster in a fixed order.
func directions(nodes int) []Direction {
	var all []Direction
	for from := range Role(nodes) {
		for to := range Role(nodes) {
			if from != to {
				all = append(all, Direction{from, to})
			}
		}
	}
	return all
}

var (
	// passingFaults are over once a node has connected again.
	passingFaults = []sim.Link{{Open: sim.Stall}, {Open: sim.Reset}}
	// cuts let nothing pass: the first is like a process that has ended, the second like a lost machine.
	cuts = []sim.Link{
		{New: sim.Refuse, Open: sim.Reset, LosePackets: true},
		{New: sim.Hang, Open: sim.Stall, LosePackets: true},
	}
	linkFaults = slices.Concat(passingFaults, cuts, []sim.Link{
		{New: sim.Refuse},
		{New: sim.Hang},
		{New: sim.Refuse, Open: sim.Stall},
		{New: sim.Hang, Open: sim.Reset},
		{Delay: 50 * time.Millisecond},
		{Delay: 150 * time.Millisecond},
		{Delay: 350 * time.Millisecond},
		{Delay: 2 * time.Second},
		{Rate: 128 << 10},
		{Rate: 8 << 10},
	})
	resolverFaults = []sim.RequestFault{sim.Refuse, sim.Hang}
)

// Draw returns the state of a seed, for a cluster of at least three nodes. The guarantees cover it.
func Draw(seed uint64, nodes int) State {
	random := rand.New(rand.NewPCG(seed, uint64(nodes)))
	for {
		if s := drawAny(random, nodes); !s.excluded() {
			return s
		}
	}
}

// drawAny returns a state in which some majority can connect freely.
func drawAny(random *rand.Rand, nodes int) State {
	d := drawing{random: random}
	d.LargeWriteBefore = d.oneIn(2)
	d.LargeWriteAfter = d.oneIn(2)
	d.drawFaults(nodes)
	d.Busy = d.oneIn(3)
	d.Replica = d.oneIn(10)
	d.Victim = pick(d.random, []Role{Leader, Role(d.random.IntN(nodes))})
	switch d.random.IntN(10) {
	case 0:
		d.Change = pick(d.random, []Change{Join, Remove})
	case 1:
		next := drawing{random: d.random}
		next.drawFaults(nodes)
		d.Next = &next.State
	}
	return d.State
}

// drawFaults chooses a majority, and at least one fault that leaves it free to connect.
func (d *drawing) drawFaults(nodes int) {
	d.Nodes = nodes
	d.Links = map[Direction]sim.Link{}
	d.Resolvers = map[Role]sim.RequestFault{}
	for _, i := range d.random.Perm(nodes)[:nodes/2+1] {
		d.Majority = append(d.Majority, Role(i))
	}
	slices.Sort(d.Majority)
	for len(d.Links) == 0 && len(d.Resolvers) == 0 {
		d.disturbMajority()
		for r := range Role(nodes) {
			if !slices.Contains(d.Majority, r) {
				d.breakNode(r)
			}
		}
	}
}

// drawing is a state while it is drawn.
type drawing struct {
	State

	random *rand.Rand
}

func (d *drawing) oneIn(n int) bool { return d.random.IntN(n) == 0 }

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// disturbMajority gives some links within the majority a fault that passes.
func (d *drawing) disturbMajority() {
	for _, from := range d.Majority {
		for _, to := range d.Majority {
			if from != to && d.oneIn(6) {
				d.Links[Direction{from, to}] = pick(d.random, passingFaults)
			}
		}
	}
}

// breakNode draws the faults of a node outside the majority. Most real faults are those of a machine, and
// hit all its links of one direction alike. Links that fail independently reach the remaining states.
func (d *drawing) breakNode(r Role) {
	var outgoing, incoming []Direction
	for _, link := range directions(d.Nodes) {
		switch r {
		case link.From:
			outgoing = append(outgoing, link)
		case link.To:
			incoming = append(incoming, link)
		}
	}
	both := slices.Concat(outgoing, incoming)
	switch d.random.IntN(10) {
	case 0:
		d.breakAlike(both, cuts)
	case 1:
		d.Resolvers[r] = pick(d.random, resolverFaults)
	case 2:
		d.breakAlike(outgoing, linkFaults)
	case 3:
		d.breakAlike(incoming, linkFaults)
	case 4, 5:
		d.breakAlike(outgoing, linkFaults)
		d.breakAlike(incoming, linkFaults)
	default:
		for _, link := range both {
			if !d.oneIn(3) {
				d.Links[link] = pick(d.random, linkFaults)
			}
		}
		if d.oneIn(6) {
			d.Resolvers[r] = pick(d.random, resolverFaults)
		}
	}
}

// breakAlike gives all the links the same one of the faults.
func (d *drawing) breakAlike(links []Direction, faults []sim.Link) {
	fault := pick(d.random, faults)
	for _, link := range links {
		d.Links[link] = fault
	}
}
