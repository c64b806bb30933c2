package convergence

import "slices"

// Compare holds this node's state against those of the others. It returns a log index at
// which it is not the one that follows from the committed log, 0 if nothing is known
// against it, and whether a majority of the voters is known to have it.
//
// The leader has the committed log, and so its state counts, not what more nodes have.
// Only where a majority of the voters has come to one state from the leader's log, the
// leader has not, and it is told so by the same rule.
func (s Status) Compare(self, leader string, voters []string) (differs uint64, agrees bool) {
	agree, disagree, at := 0, 0, uint64(0)
	var led Peer
	for _, p := range s.Peers {
		if p.NodeID == leader {
			led = p
		}
		switch {
		case !slices.Contains(voters, p.NodeID) || p.ComparedAt == 0 || p.DigestUnknown:
		case p.DigestAgrees:
			agree++
		default:
			disagree++
			at = max(at, p.ComparedAt)
		}
	}
	if slices.Contains(voters, self) {
		agree++
	}
	majority := len(voters)/2 + 1
	switch {
	case agree >= majority:
		return 0, true
	case disagree >= majority:
		return at, false
	case led.ComparedAt > 0 && !led.DigestAgrees:
		return led.ComparedAt, false
	default:
		return 0, false
	}
}

// Compared tells whether it is known how a member's state compares with those of the others. For this
// node, which is called self, any one peer is enough.
func (s Status) Compared(self, member string) bool {
	return slices.ContainsFunc(s.Peers, func(p Peer) bool { return (member == self || member == p.NodeID) && !p.DigestUnknown })
}
