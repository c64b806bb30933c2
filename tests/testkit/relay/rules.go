package relay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// Kind is what a message is about.
type Kind string

// The kinds of messages.
const (
	PreVote    Kind = "pre-vote"
	Vote       Kind = "vote"
	Heartbeat  Kind = "heartbeat"
	Append     Kind = "append"
	Snapshot   Kind = "snapshot"
	TimeoutNow Kind = "timeout-now" // a leader tells its successor to stand for election
	Call       Kind = "call"        // forwarded writes, read indexes, greetings and the like
	Gossip     Kind = "gossip"
)

// Kinds lists all kinds of messages.
func Kinds() []Kind {
	return []Kind{PreVote, Vote, Heartbeat, Append, Snapshot, TimeoutNow, Call, Gossip}
}

// Message describes a request or an answer on its way.
type Message struct {
	// From and To are the numbers of the nodes, from 1. An answer goes from the node that
	// was asked to the one that asked.
	From, To int
	Kind     Kind
	Answer   bool
	// Term is the term of a Raft request, or of the request that is answered. An append names it
	// only at its end, so a long one has the newest term in which its sender was seen to lead.
	Term uint64
	// Size is that of a snapshot, in bytes.
	Size int64
	// Granted says that the answer to a request for a vote or a pre-vote is yes.
	Granted bool
}

// OfRaft reports whether the message belongs to Raft.
func (m Message) OfRaft() bool { return m.Kind != Call && m.Kind != Gossip }

// OfLeader reports whether only the leader of its term may send the message.
func (m Message) OfLeader() bool {
	return !m.Answer && (m.Kind == Heartbeat || m.Kind == Append || m.Kind == Snapshot)
}

// Fate is what becomes of a message. The zero value lets it pass.
type Fate struct {
	// Delay is how much later it arrives.
	Delay time.Duration
	// Until, if it is not nil, holds the message back until the channel is closed.
	Until <-chan struct{}
	// Lost breaks the connection instead of delivering the message. The first half of a
	// snapshot still arrives.
	Lost bool
}

// Rule decides the fate of a message when the relay has read its beginning. Rules are called
// one at a time, so they may keep state without a lock. They must not block or call the
// Network.
type Rule func(Message) Fate

type imposed struct {
	ctx  context.Context
	rule Rule
}

// Impose puts a rule in force until ctx ends. If several rules apply to a message, it
// suffers all of their fates.
func (n *Network) Impose(ctx context.Context, rule Rule) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rules = append(n.rules, imposed{ctx, rule})
}

// verdict is the sum of the fates of one message.
type verdict struct {
	delay time.Duration
	until []<-chan struct{}
	lost  bool
}

func (v verdict) immediate() bool { return v.delay == 0 && v.until == nil && !v.lost }

// judge asks the rules about a message.
func (n *Network) judge(m Message) (v verdict) {
	if m.From == 0 || m.To == 0 || m.From == m.To {
		return v
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.rules = slices.DeleteFunc(n.rules, func(r imposed) bool { return r.ctx.Err() != nil })
	for _, r := range n.rules {
		fate := r.rule(m)
		v.delay += fate.Delay
		v.lost = v.lost || fate.Lost
		if fate.Until != nil {
			v.until = append(v.until, fate.Until)
		}
	}
	if !v.immediate() {
		n.disturbed[m.Kind]++
	}
	return v
}

// Disturbed returns how many messages of a kind were delayed, held back or lost so far.
func (n *Network) Disturbed(kind Kind) int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.disturbed[kind]
}

// ErrTwoLeaders means that two members have acted as the leader of the same term.
var ErrTwoLeaders = errors.New("TWO LEADERS")

// noteLeader records that a member has sent what only the leader of a term may send.
func (n *Network) noteLeader(m Message, member string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	term := m.Term
	n.led[m.From] = max(n.led[m.From], term)
	switch first, known := n.leaders[term]; {
	case !known:
		n.leaders[term] = member
	case first != member && n.err == nil:
		n.err = fmt.Errorf("%w: both %s and %s have sent heartbeats or entries in term %d", ErrTwoLeaders, first, member, term)
	}
}

// termLedBy returns the newest term in which a node has acted as the leader.
func (n *Network) termLedBy(node int) uint64 {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.led[node]
}

// Err returns ErrTwoLeaders once a term has had two leaders, even if their messages were lost.
func (n *Network) Err() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.err
}
