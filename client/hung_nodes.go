package client

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
	"time"
)

// A node that hangs, such as one whose process is paused, takes connections and
// requests and never answers. From outside it looks like one that is slow: each
// try gets only a part of the time that the caller has left, and the next one goes to
// another node.
const (
	// longestSilence is how long a node may be silent in one try at most. A node ends a
	// request by itself 5 s after the longer of its write-timeout and read-timeout: after
	// 15 s unless that is set otherwise.
	longestSilence = 30 * time.Second
	// longestWork is that for a slow call whose node goes on answering probes.
	longestWork = 24 * time.Hour
	// slowestUpload is the rate, in bytes a second, at which a body is expected to arrive. The operating
	// system takes megabytes at once, and the client does not see them move.
	slowestUpload = 100 << 10
	// shortestSilence is how long it may be in any case. While a new leader is elected
	// sound nodes keep requests waiting for about a second, and a busy one takes half a
	// second for its slowest answers: with less, sound nodes would be left.
	shortestSilence = time.Second
	// refusalWait outlasts the refusal of an overloaded node, which comes after a little over a
	// second. A client that left earlier would have to dial again, and would retry without a credit.
	// A try gets that long as far as it leaves reserveForNextNode.
	refusalWait        = 1500 * time.Millisecond
	reserveForNextNode = 500 * time.Millisecond
	// hungFor is how long a node that hung is passed over while there are others. It is
	// less than the default attempts ride out, so that they come back to a node that was
	// paused for a moment, should the others fail.
	hungFor = 5 * time.Second
)

// patience is how long the next try of a request may be silent. What is left is shared
// equally by as many tries as it takes to meet a sound node while the cluster has its
// majority: two with three nodes, three with five. More shares would cut off more slow
// answers, and only help where most nodes hang. A node that is known to hang needs no
// share: where one of three does, the next gets all that is left.
func (c *Client) patience(ctx context.Context, k call) time.Duration {
	tries := len(c.endpoints)/2 + 1
	if known := c.hangs.count(); known < tries { // else it is the network, and says nothing of the nodes
		tries -= known
	}
	if k.once || c.attempts == 1 {
		tries = 1 // no other try follows
	}
	share := longestSilence/time.Duration(tries) + time.Duration(len(k.body))*time.Second/slowestUpload
	forRefusal := refusalWait
	if end, bounded := ctx.Deadline(); bounded {
		left := time.Until(end)
		share = min(share, left/time.Duration(tries))
		forRefusal = min(forRefusal, left-reserveForNextNode)
	}
	return max(share, forRefusal, shortestSilence)
}

// probe returns what tells a node that works on a call from one that hangs, or nil if the call is not slow.
func (c *Client) probe(endpoint string, k call) func(context.Context) bool {
	if !k.slow {
		return nil
	}
	return func(ctx context.Context) bool {
		var body []byte
		return c.try(ctx, endpoint, longestSilence, call{method: http.MethodGet, path: "/livez"}, &body) == nil
	}
}

// learn remembers what a try has shown of a node. One that hung is not the first that
// the next request asks, also where no time is left for another try of this one.
func (c *Client) learn(at int, err error) {
	switch {
	case err == nil:
		c.preferred.Store(uint32(at))
		c.hangs.forget(at)
	case hung(err):
		c.hangs.note(at)
		c.leave(at)
	case !errors.Is(err, ErrUnreachable):
		c.hangs.forget(at)
	}
}

// leave makes requests begin at the next endpoint, if they now begin at this one.
func (c *Client) leave(at int) {
	c.preferred.CompareAndSwap(uint32(at), uint32(c.hangs.after(at)))
}

// hung tells whether a node was silent until a time-out.
func hung(err error) bool {
	var late interface{ Timeout() bool }
	return errors.Is(err, ErrUnreachable) && errors.As(err, &late) && late.Timeout()
}

// hangs remembers which endpoints hung, and until when they are passed over.
type hangs struct {
	since time.Time // the times are counted from here, by a clock that nobody sets
	until []atomic.Int64
}

func newHangs(endpoints int) hangs {
	return hangs{since: time.Now(), until: make([]atomic.Int64, endpoints)}
}

func (h *hangs) note(at int)       { h.until[at].Store(int64(time.Since(h.since) + hungFor)) }
func (h *hangs) forget(at int)     { h.until[at].Store(0) }
func (h *hangs) known(at int) bool { return h.until[at].Load() > int64(time.Since(h.since)) }

func (h *hangs) count() (n int) {
	for at := range h.until {
		if h.known(at) {
			n++
		}
	}
	return n
}

// after is the endpoint that follows one in the round; those that hung are passed over
// unless all did.
func (h *hangs) after(at int) int {
	for step := 1; step <= len(h.until); step++ {
		if next := (at + step) % len(h.until); !h.known(next) {
			return next
		}
	}
	return (at + 1) % len(h.until)
}
