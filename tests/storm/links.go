package storm

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// longestDelay is above the leader's lease and the shortest election timeout.
const longestDelay = 800 * time.Millisecond

// traffic selects the messages that a fault hits.
type traffic struct {
	name string
	has  func(relay.Message) bool
}

// harm is what a fault does to the messages that it hits.
type harm struct {
	name string
	fate relay.Rule
}

// dice draws what the event of a network fault leaves open.
type dice struct {
	*rand.Rand

	node   int
	others []int           // the other members, in random order
	healed <-chan struct{} // closed when the fault ends
}

func (s *storm) dice(fault context.Context, e Event) dice {
	d := dice{Rand: rand.New(rand.NewPCG(e.Chance, 0)), node: e.Node, healed: fault.Done()}
	for _, at := range d.Perm(len(s.nodes)) {
		if other := at + 1; other != e.Node && s.now.of[other] != vacant {
			d.others = append(d.others, other)
		}
	}
	return d
}

// onLinks makes a network fault that does one harm to some traffic for as long as it lasts.
func onLinks(choose func(dice) traffic, do func(dice) harm) action {
	return func(ctx context.Context, s *storm, _ *node, e Event) error {
		fault, _ := s.net.begin(ctx, e)
		d := s.dice(fault, e)
		s.impose(fault, choose(d), do(d))
		return nil
	}
}

// impose does harm to traffic until the context ends.
func (s *storm) impose(fault context.Context, t traffic, h harm) {
	s.say("    %s: %s", t.name, h.name)
	s.net.Impose(fault, func(m relay.Message) relay.Fate {
		if !t.has(m) {
			return relay.Fate{}
		}
		return h.fate(m)
	})
}

// flowing is the traffic from some nodes to others.
func flowing(from, to []int) traffic {
	return traffic{fmt.Sprintf("messages from nodes %v to %v", from, to), func(m relay.Message) bool {
		return slices.Contains(from, m.From) && slices.Contains(to, m.To)
	}}
}

// between is the traffic between two groups of nodes, in both directions.
func between(some, others []int) traffic {
	there, back := flowing(some, others), flowing(others, some)
	return traffic{fmt.Sprintf("messages between nodes %v and %v", some, others), func(m relay.Message) bool {
		return there.has(m) || back.has(m)
	}}
}

// only narrows traffic to some kinds of messages.
func (t traffic) only(kinds ...relay.Kind) traffic {
	return traffic{fmt.Sprintf("%s of the kinds %v", t.name, kinds), func(m relay.Message) bool {
		return t.has(m) && slices.Contains(kinds, m.Kind)
	}}
}

func (d dice) allLinks() traffic {
	all := append([]int{d.node}, d.others...)
	return flowing(all, all)
}

func (d dice) linksOfNode() traffic { return between([]int{d.node}, d.others) }

// oneWay is what the node sends, or what it receives.
func (d dice) oneWay() traffic {
	if d.IntN(2) == 0 {
		return flowing([]int{d.node}, d.others)
	}
	return flowing(d.others, []int{d.node})
}

// someLinksOfNode leaves the node at least one link, over which the others may still hear of it.
func (d dice) someLinksOfNode() traffic {
	return between([]int{d.node}, d.others[:1+d.IntN(len(d.others)-1)])
}

// acrossGroups divides the members in two. The node has company.
func (d dice) acrossGroups() traffic {
	company := 1 + d.IntN(len(d.others)-1)
	return between(append([]int{d.node}, d.others[:company]...), d.others[company:])
}

// anyTraffic is some kinds of messages on some links: their requests, their answers or both.
func (d dice) anyTraffic() traffic {
	links := []func() traffic{d.allLinks, d.linksOfNode, d.oneWay, d.someLinksOfNode}[d.IntN(4)]()
	// One kind is always among those that flow all the time, or the fault might hit nothing.
	steady := []relay.Kind{relay.Heartbeat, relay.Append, relay.Call}[d.IntN(3)]
	t := links.only(slices.DeleteFunc(relay.Kinds(), func(k relay.Kind) bool { return k != steady && d.IntN(2) == 0 })...)
	switch d.IntN(4) {
	case 0:
		return traffic{t.name + ", requests only", func(m relay.Message) bool { return t.has(m) && !m.Answer }}
	case 1:
		return traffic{t.name + ", answers only", func(m relay.Message) bool { return t.has(m) && m.Answer }}
	}
	return t
}

// cut lets nothing through. Either the connections break, as when a firewall rejects them, or
// they stall, and TCP delivers everything once the link is back.
func (d dice) cut() harm {
	if d.IntN(2) == 0 {
		return harm{"lost", func(relay.Message) relay.Fate { return relay.Fate{Lost: true} }}
	}
	return d.stall()
}

func (d dice) stall() harm {
	return harm{"held back", func(m relay.Message) relay.Fate {
		return relay.Fate{Until: d.healed, Lost: m.Kind == relay.Gossip} // nobody sends a packet again
	}}
}

func (d dice) loss() harm {
	percent := 10 + d.IntN(91)
	return harm{fmt.Sprintf("%d %% lost", percent), func(relay.Message) relay.Fate { return relay.Fate{Lost: d.IntN(100) < percent} }}
}

func (d dice) delay() harm {
	by := randomTime(d.Rand, 10*time.Millisecond, longestDelay)
	return harm{fmt.Sprintf("delayed by %v", by), func(relay.Message) relay.Fate { return relay.Fate{Delay: by} }}
}

// reorder delays some messages and not others, so that connections overtake each other.
func (d dice) reorder() harm {
	most := randomTime(d.Rand, 50*time.Millisecond, longestDelay)
	return harm{fmt.Sprintf("every other one delayed by up to %v", most), func(relay.Message) relay.Fate {
		return relay.Fate{Delay: time.Duration(d.IntN(2)) * randomTime(d.Rand, 0, most)}
	}}
}

// anyHarm is one of the above.
func (d dice) anyHarm() harm { return []func() harm{d.cut, d.loss, d.delay, d.reorder}[d.IntN(4)]() }
