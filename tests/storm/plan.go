package storm

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// repair is the name of the event that ends the fault of a node.
const repair = "repair"

// Event is a step of a schedule.
type Event struct {
	// Fault names what happens to the node, or is "repair".
	Fault string
	// Node is its number, from 1.
	Node int
	// Leads says that the node is made the leader before.
	Leads bool
	// Lasts is how long a network fault lasts at most.
	Lasts time.Duration
	// Overlaps says that the next event does not wait for a network fault to end.
	Overlaps bool
	// Writes are to be acknowledged before the next event: those that begin after
	// this one, or after the network has healed.
	Writes int
	// Hold is how long an outage lasts before the next event; no write can end it.
	Hold time.Duration
	// Chance decides what the fault leaves open, such as which blocks are damaged.
	Chance uint64
}

func (e Event) String() string {
	var s strings.Builder
	fmt.Fprintf(&s, "%s node%d", e.Fault, e.Node)
	if e.Leads {
		s.WriteString(", which leads")
	}
	if e.Lasts > 0 {
		fmt.Fprintf(&s, ", for up to %v", e.Lasts)
	}
	if e.Overlaps {
		s.WriteString("; meanwhile the next event")
	}
	if e.Writes > 0 {
		fmt.Fprintf(&s, "; then %d writes", e.Writes)
	}
	if e.Hold > 0 {
		fmt.Fprintf(&s, "; then nothing for %v", e.Hold)
	}
	return s.String()
}

// The numbers that plans draw from.
const (
	someWrites  = 12              // at most, mostly, between two events
	manyWrites  = 60              // at most, now and then: more than stay in the log after a snapshot
	longestHold = 2 * time.Second // of an outage, enough for several elections

	// A network fault may end before a leader's lease does, or outlast several elections.
	shortestFault = 300 * time.Millisecond
	longestFault  = 2500 * time.Millisecond
	// aimedFault is how long an aimed fault waits for its moment.
	aimedFault = 4 * time.Second
)

// randomTime draws whole milliseconds between two bounds.
func randomTime(rng *rand.Rand, least, most time.Duration) time.Duration {
	return (least + time.Duration(rng.Int64N(int64(most-least)))).Round(time.Millisecond)
}

// planner draws a schedule.
type planner struct {
	rng    *rand.Rand
	now    model
	struck map[int]fault // what is not repaired yet, by node
	plan   []Event
}

// deck deals kinds of faults, each once before any comes again.
type deck struct {
	kinds []fault
	left  []fault // still to come in this round
	due   int     // how many faults it has yet to deal
}

// Plan draws a schedule with so many faults of the given kinds, for a cluster that so many
// nodes found. If the kinds allow it, half of the faults are in the network. The schedule begins
// and ends with a cluster that is well, and never leaves the model. The same arguments always
// give the same one.
func Plan(seed uint64, count, nodes int, kinds []string) ([]Event, error) {
	if nodes < fewestNodes || nodes > mostNodes {
		return nil, fmt.Errorf("a storm cannot begin with %d nodes: choose %d to %d", nodes, fewestNodes, mostNodes)
	}
	ofNetwork, ofNodes, err := decks(count, kinds)
	if err != nil {
		return nil, err
	}
	p := &planner{rng: rand.New(rand.NewPCG(seed, uint64(nodes))), now: newModel(nodes), struck: map[int]fault{}}
	for ofNetwork.due+ofNodes.due > 0 {
		if len(p.struck) > 0 && p.rng.IntN(3) == 0 {
			p.repair()
			continue
		}
		d := ofNodes
		if p.rng.IntN(ofNetwork.due+ofNodes.due) < ofNetwork.due {
			d = ofNetwork
		}
		switch {
		case p.strike(d):
			d.due--
		case p.repair():
		case len(d.left) < len(d.kinds):
			d.left = nil // what is left in it cannot happen any more, such as one node more
		default:
			return nil, fmt.Errorf("a cluster that is well does not bear so many of the faults %s", strings.Join(kinds, ", "))
		}
	}
	for p.repair() {
	}
	return p.plan, nil
}

// decks sorts kinds into faults of the network and faults of nodes, and shares the count between them.
func decks(count int, kinds []string) (ofNetwork, ofNodes *deck, err error) {
	ofNetwork, ofNodes = &deck{}, &deck{}
	for _, name := range kinds {
		if !slices.Contains(Kinds(), name) {
			return nil, nil, fmt.Errorf("%q is no kind of fault: there are %s", name, strings.Join(Kinds(), ", "))
		}
		if f := kindOf(name); f.network {
			ofNetwork.kinds = append(ofNetwork.kinds, *f)
		} else {
			ofNodes.kinds = append(ofNodes.kinds, *f)
		}
	}
	switch {
	case len(kinds) == 0:
		return nil, nil, fmt.Errorf("no kind of fault is given: there are %s", strings.Join(Kinds(), ", "))
	case ofNetwork.kinds == nil:
		ofNodes.due = count
	case ofNodes.kinds != nil:
		ofNodes.due = count / 2
	}
	ofNetwork.due = count - ofNodes.due
	return ofNetwork, ofNodes, nil
}

// strike draws the next fault of a deck that the cluster must survive now.
func (p *planner) strike(d *deck) bool {
	if len(d.left) == 0 {
		d.left = slices.Clone(d.kinds)
		p.rng.Shuffle(len(d.left), func(i, j int) { d.left[i], d.left[j] = d.left[j], d.left[i] })
	}
	outage := p.rng.IntN(4) == 0
	for i, f := range d.left {
		for _, at := range p.rng.Perm(slotsFor(p.now.founders)) {
			node := at + 1
			if !p.admits(f, node, outage) {
				continue
			}
			if f.effect != transient && f.effect != leaves {
				p.struck[node] = f
			}
			d.left = slices.Delete(d.left, i, i+1)
			p.add(p.event(f, node), f.effect, false)
			return true
		}
	}
	return false
}

// admits tells whether a fault may strike a node now.
func (p *planner) admits(f fault, node int, outage bool) bool {
	if f.trial && len(p.struck) > 0 {
		return false
	}
	for _, other := range p.struck {
		if other.alone && f.network {
			return false
		}
	}
	return p.now.admits(f.effect, node, outage) && (!f.aimed || p.now.admits(away, node, false))
}

// event draws how a fault strikes a node.
func (p *planner) event(f fault, node int) Event {
	// Making a node the leader would wait for the end of a network fault that this one is to meet.
	overlapped := len(p.plan) > 0 && p.plan[len(p.plan)-1].Overlaps
	e := Event{Fault: f.name, Node: node, Leads: f.canLead() && p.now.writable() && !overlapped && p.rng.IntN(2) == 0}
	switch {
	case f.trial:
	case f.aimed:
		e.Lasts, e.Overlaps = aimedFault, p.rng.IntN(4) == 0
	case f.network:
		e.Lasts, e.Overlaps = randomTime(p.rng, shortestFault, longestFault), p.rng.IntN(2) == 0
	}
	return e
}

// repair ends one of the faults that can end now.
func (p *planner) repair() bool {
	for _, at := range p.rng.Perm(slotsFor(p.now.founders)) {
		node := at + 1
		if f, struck := p.struck[node]; struck && p.now.canRepair(node) {
			delete(p.struck, node)
			p.add(Event{Fault: repair, Node: node}, f.effect, true)
			return true
		}
	}
	return false
}

func (p *planner) add(e Event, what effect, repaired bool) {
	p.now = p.now.after(what, e.Node, repaired)
	e.Chance = p.rng.Uint64()
	switch {
	case e.Overlaps:
	case e.Lasts > 0:
		e.Writes = 1 + p.rng.IntN(someWrites)
	case p.now.writable():
		e.Writes = p.rng.IntN(someWrites + 1)
		if p.rng.IntN(5) == 0 {
			e.Writes = p.rng.IntN(manyWrites + 1)
		}
	case p.rng.IntN(2) == 0:
		e.Hold = randomTime(p.rng, 0, longestHold)
	}
	p.plan = append(p.plan, e)
}
