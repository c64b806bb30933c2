package relay

import (
	"context"
	"slices"
	"time"
)

// Mbit is one megabit a second, in bytes a second.
const Mbit = 125_000

// queueTime is how long the queue before a slow link gets. Senders then have to wait.
const queueTime = time.Second

// Link says how bytes travel between two nodes, in each direction by itself. The zero value is
// as fast as this machine.
type Link struct {
	// Rate is in bytes a second, and 0 sets no limit. All connections and packets share it, first
	// in, first out.
	Rate int
	// RoundTrip is the time there and back when the queue is empty. It does not limit the rate.
	RoundTrip time.Duration
	// Down holds back all bytes for as long as the link is in force, and loses gossip packets. Unlike
	// a rule, it also stops receipts and the rest of a message that has begun.
	Down bool
}

// Time is how long the link needs for so many bytes, without the way that they travel.
func (l Link) Time(bytes int64) time.Duration {
	if l.Rate == 0 {
		return 0
	}
	return time.Duration(float64(bytes) / float64(l.Rate) * float64(time.Second))
}

// route is one direction between two nodes.
type route struct{ from, to int }

func (r route) back() route { return route{r.to, r.from} }

// shaped is a link that is in force between a node and some others.
type shaped struct {
	Link

	ctx    context.Context
	node   int
	others []int
}

func (s shaped) covers(r route) bool {
	return r.from == s.node && slices.Contains(s.others, r.to) || r.to == s.node && slices.Contains(s.others, r.from)
}

// Shape gives a node a link of its own to each of the others, until ctx ends. If two nodes have
// several links, the newest counts.
func (n *Network) Shape(ctx context.Context, l Link, node int, others ...int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.links = slices.DeleteFunc(n.links, func(s shaped) bool { return s.ctx.Err() != nil })
	n.links = append(n.links, shaped{l, ctx, node, slices.Clone(others)})
}

// linkOf returns the link that is in force on a route. The caller holds n.mu.
func (n *Network) linkOf(r route) shaped {
	for _, s := range slices.Backward(n.links) {
		if r.from != r.to && s.covers(r) && s.ctx.Err() == nil {
			return s
		}
	}
	return shaped{}
}

// linkedTo returns the nodes that have a link in force to a node.
func (n *Network) linkedTo(node int) []int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.DeleteFunc(n.othersThan(node), func(other int) bool { return n.linkOf(route{other, node}).Link == Link{} })
}

func (n *Network) roundTrip(r route) time.Duration {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.linkOf(r).RoundTrip
}

// lane is the state of a route.
type lane struct {
	free time.Time      // when the last byte leaves the queue
	sent map[Kind]int64 // handshakes of Raft and receipts between messages have no kind
}

// crossing says when some bytes get across a link.
type crossing struct {
	queued  time.Time // when the queue has room for them
	arrives time.Time
	down    []<-chan struct{} // closed when a link that is down comes back
}

// cross puts so many bytes at the end of the queue of a route.
func (n *Network) cross(r route, kind Kind, size int, now time.Time) crossing {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.lanes[r]
	if l == nil {
		l = &lane{sent: map[Kind]int64{}}
		n.lanes[r] = l
	}
	l.sent[kind] += int64(size)
	link := n.linkOf(r)
	if l.free.Before(now) || link.Rate == 0 {
		l.free = now
	}
	l.free = l.free.Add(link.Time(int64(size)))
	c := crossing{queued: l.free.Add(-queueTime), arrives: l.free.Add(link.RoundTrip / 2)}
	if link.Down {
		c.down = append(c.down, link.ctx.Done())
	}
	return c
}

// Sent returns how many bytes one node has put on its link to another so far, whether they have
// arrived or not. With kinds, only such messages and answers to such messages count.
func (n *Network) Sent(from, to int, kinds ...Kind) (bytes int64) {
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.lanes[route{from, to}]
	if l == nil {
		return 0
	}
	for kind, sent := range l.sent {
		if len(kinds) == 0 || slices.Contains(kinds, kind) {
			bytes += sent
		}
	}
	return bytes
}
