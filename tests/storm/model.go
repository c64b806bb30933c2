package storm

import "slices"

// A cluster is founded by fewestNodes to mostNodes, and never has fewer voters than founders.
const (
	fewestNodes = 3
	mostNodes   = 5
)

// slotsFor returns how many nodes a cluster with so many founders may grow to.
func slotsFor(founders int) int { return max(founders+1, mostNodes) }

// effect is what a fault does to its node until it is repaired.
type effect int

const (
	// transient: the node takes part all the time, or is back without anybody's help.
	transient effect = iota
	// away: the node takes no part, and comes back with all that it had.
	away
	// forgets: the node comes back by itself with less than it had acknowledged.
	forgets
	// joins: a slot without a node gets one.
	joins
	// leaves: the node is removed for good.
	leaves
	// rejoins: the node is removed, emptied, and joins anew under its name.
	rejoins
)

// condition is how a slot is doing.
type condition int

const (
	vacant condition = iota
	well
	absent
	// outdated: absent while the members changed. hashicorp/raft does not vote for a
	// candidate that it does not know, so the node counts when it has caught up.
	outdated
	forgetful
	joining
)

// model is what a schedule has made of the cluster, as far as its promises depend on
// it. A node that joins may be a voter already; it does not matter, since it is up: where
// the others are a majority without it, they are one with it.
type model struct {
	founders int
	of       [mostNodes + 2]condition // by number, from 1
}

func newModel(founders int) model {
	m := model{founders: founders}
	for n := 1; n <= founders; n++ {
		m.of[n] = well
	}
	return m
}

func (m *model) count(of ...condition) (count int) {
	for _, c := range m.of[1:] {
		if slices.Contains(of, c) {
			count++
		}
	}
	return count
}

func (m *model) voters() int { return m.count(well, absent, outdated, forgetful) }

// writable tells whether a majority is well, so that writes must succeed.
func (m *model) writable() bool { return 2*m.count(well) > m.voters() }

// after is the model once a fault has struck a node, or once it is repaired.
func (m model) after(what effect, node int, repaired bool) model {
	if what != transient && what != away {
		for n, c := range m.of {
			if c == absent && n != node {
				m.of[n] = outdated
			}
		}
	}
	switch {
	case what == leaves:
		m.of[node] = vacant
	case what == transient, repaired:
		m.of[node] = well
	case what == away:
		m.of[node] = absent
	case what == forgets, what == rejoins:
		m.of[node] = forgetful
	default:
		m.of[node] = joining
	}
	return m
}

// admits tells whether the cluster must survive a fault of a node now. outage
// allows that more than a minority is away, until it is back.
func (m model) admits(what effect, node int, outage bool) bool {
	if (what == joins) != (m.of[node] == vacant) || what != joins && m.of[node] != well {
		return false
	}
	after := m.after(what, node, false)
	switch what {
	case away:
		return after.writable() || outage && m.count(outdated, forgetful, joining) == 0
	case leaves:
		return m.writable() && after.writable() && after.voters() >= m.founders
	default:
		return m.writable() && after.writable()
	}
}

// canRepair reports whether the fault of a node can end now: who comes back with less than
// it had, or new, needs the others.
func (m model) canRepair(node int) bool {
	return m.of[node] == absent || slices.Contains([]condition{outdated, forgetful, joining}, m.of[node]) && m.writable()
}
