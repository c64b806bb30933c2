package storm

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// The faults in this file aim at moments that a random fault would seldom meet: they bring about
// an election, a transfer or a snapshot, and then disturb it.

// aftermath is how long an aimed fault goes on after it has met its moment.
const aftermath = 300 * time.Millisecond

// badElection silences the leader until somebody asks for votes. From then on it disturbs votes
// and pre-votes, for up to a few election timeouts.
func badElection(ctx context.Context, s *storm, _ *node, e Event) error {
	fault, heal := s.net.begin(ctx, e)
	d := s.dice(fault, e)
	begun, lasts := false, randomTime(d.Rand, aftermath, 5*aftermath)
	s.net.Impose(fault, func(m relay.Message) relay.Fate {
		if !begun && m.Kind == relay.Vote {
			begun = true
			time.AfterFunc(lasts, heal)
		}
		return relay.Fate{Lost: !begun && m.OfLeader()}
	})
	votes := d.allLinks().only(relay.PreVote, relay.Vote)
	s.impose(fault, traffic{votes.name, func(m relay.Message) bool { return begun && votes.has(m) }}, d.anyHarm())
	return nil
}

// lateVotes holds back the votes that would elect a candidate until it has heard from the leader
// of a newer term. It must not count them for that term.
//
// A candidate gives up so soon that a second election would seldom end in time. So the leader is
// first asked to hand over, and its order to the successor is held back too. That order starts the
// second election as soon as the votes of the first are cast.
func lateVotes(ctx context.Context, s *storm, n *node, e Event) error {
	_, successor, err := s.roles(ctx, n)
	if err != nil {
		return err
	}
	fault, heal := s.net.begin(ctx, e)
	v := &heldVotes{
		successor: successor.number, missing: s.now.voters() / 2,
		met: func(candidate int, term, newer uint64) {
			s.say("    node%d gets its votes of term %d after a heartbeat of term %d", candidate, term, newer)
			time.AfterFunc(aftermath, heal)
		},
	}
	v.order, v.releaseOrder = context.WithCancel(fault)
	v.votes, v.releaseVotes = context.WithCancel(fault)
	s.net.Impose(fault, v.fate)
	s.askToLead(fault, successor, &v.ordered)
	return nil
}

// heldVotes is the state of the fault lateVotes.
type heldVotes struct {
	successor int
	missing   int // how many votes the candidate still needs
	met       func(candidate int, term, newer uint64)

	// The order and the votes are held until their contexts end.
	order, votes               context.Context
	releaseOrder, releaseVotes context.CancelFunc

	ordered   atomic.Bool // the leader has sent its order
	candidate int         // 0 until somebody asks for votes
	term      uint64      // the candidate's
	asked     bool        // the successor has answered the candidate, so it is in that term
}

func (v *heldVotes) fate(m relay.Message) relay.Fate {
	if m.Kind == relay.TimeoutNow && !m.Answer && m.To == v.successor {
		v.ordered.Store(true)
		return relay.Fate{Until: v.order.Done()}
	}
	if !m.OfRaft() || !v.ordered.Load() {
		return relay.Fate{}
	}
	if v.candidate == 0 && m.Kind == relay.Vote && !m.Answer {
		v.candidate, v.term = m.From, m.Term
	}
	switch {
	case v.candidate == 0: // the leader is silenced, and the successor waits for its turn
		return relay.Fate{Lost: m.OfLeader() || m.Kind == relay.PreVote && !m.Answer && m.From == v.successor}
	case m.From != v.candidate && m.To != v.candidate: // the others may only elect a newer leader
		return relay.Fate{Lost: m.Kind != relay.TimeoutNow && m.Term <= v.term}
	case m.Kind == relay.Vote && m.Term == v.term && !m.Answer && m.From == v.candidate:
		return relay.Fate{}
	case m.Kind == relay.Vote && m.Term == v.term && m.Answer && m.To == v.candidate:
		return v.count(m)
	case m.Kind == relay.Heartbeat && m.Term > v.term && v.votes.Err() == nil:
		if m.Answer {
			v.releaseVotes()
			v.met(v.candidate, v.term, m.Term)
		}
		return relay.Fate{}
	}
	return relay.Fate{Lost: true} // nothing else may tell the candidate that its term is over
}

// count lets the answers to the candidate pass until one more vote would elect it.
func (v *heldVotes) count(answer relay.Message) (fate relay.Fate) {
	if answer.Granted {
		v.missing--
	}
	v.asked = v.asked || answer.From == v.successor
	if v.asked && v.missing <= 0 {
		v.releaseOrder()
	}
	if answer.Granted && v.missing <= 0 {
		fate.Until = v.votes.Done()
	}
	return fate
}

// askToLead asks in the background for a transfer to a node, until the leader has sent its order
// or the fault ends.
func (s *storm) askToLead(fault context.Context, n *node, ordered *atomic.Bool) {
	s.work.start(func(context.Context) error {
		_ = eventually(fault, "transfer", func(ctx context.Context) error { // the fault is there to make it fail
			if ordered.Load() {
				return nil
			}
			return change(ctx, n, "transfer", n.Name)
		})
		return nil
	})
}

// lateTransfer asks the leader to hand over, and holds its order to the successor back until the
// leader may have given up.
func lateTransfer(ctx context.Context, s *storm, n *node, e Event) error {
	_, follower, err := s.roles(ctx, n)
	if err != nil {
		return err
	}
	fault, _ := s.net.begin(ctx, e)
	var ordered atomic.Bool
	s.net.Impose(fault, func(m relay.Message) relay.Fate {
		if m.Kind != relay.TimeoutNow {
			return relay.Fate{}
		}
		ordered.Store(true)
		return relay.Fate{Until: fault.Done()}
	})
	s.askToLead(fault, follower, &ordered)
	return nil
}

// badSnapshot keeps entries from a follower until the leader has dropped them from its log. The
// snapshot that the follower then needs breaks off halfway or is late, or its answer does.
func badSnapshot(ctx context.Context, s *storm, n *node, e Event) error {
	leader, follower, err := s.roles(ctx, n)
	if err != nil {
		return err
	}
	starved, feed := context.WithTimeout(ctx, 3*e.Lasts) // in case the writes cannot do without the follower
	defer feed()
	s.net.Impose(starved, func(m relay.Message) relay.Fate {
		if m.Kind == relay.Append && !m.Answer && m.To == follower.number {
			return relay.Fate{Until: starved.Done()}
		}
		return relay.Fate{}
	})
	// One log entry can hold several writes.
	if err := s.writes(ctx, 2*trailingLogs); err != nil {
		return err
	}
	if err := snapshot(ctx, s, leader, e); err != nil {
		return err
	}
	fault, heal := s.net.begin(ctx, e)
	d := s.dice(fault, e)
	answer, h := d.IntN(2) == 0, d.cut()
	s.impose(fault, traffic{fmt.Sprintf("snapshots (their answers: %v)", answer), func(m relay.Message) bool {
		hit := m.Kind == relay.Snapshot && m.Answer == answer
		if hit {
			time.AfterFunc(aftermath, heal)
		}
		return hit
	}}, h)
	return nil
}

// roles returns the leader and a follower that is well: the given node, unless it leads.
func (s *storm) roles(ctx context.Context, n *node) (leader, follower *node, err error) {
	err = s.until(ctx, "find the leader", func(ctx context.Context) error {
		c, _, err := s.seen(ctx, nil)
		if err != nil {
			return err
		}
		leader, follower = nil, n
		for _, other := range s.nodes {
			switch {
			case other.Name == c.Leader && slices.Contains([]condition{well, forgetful, joining}, s.now.of[other.number]):
				leader = other
			case n.Name == c.Leader && s.now.of[other.number] == well:
				follower = other
			}
		}
		if leader == nil {
			return fmt.Errorf("%s leads, which is away", c.Leader)
		}
		return nil
	})
	return leader, follower, err
}
