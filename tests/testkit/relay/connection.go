package relay

import (
	"context"
	"net"
	"sync/atomic"
	"time"
)

// inFlight is how many pieces one direction of a connection holds before its sender must wait.
const inFlight = 1024

// piece is some bytes of a connection on their way.
type piece struct {
	bytes []byte
	due   time.Time
	until []<-chan struct{}
	lost  bool // the connection breaks in its place
}

// wait returns true when the piece is due, and false if ctx ends first.
func (p piece) wait(ctx context.Context) bool {
	for _, released := range p.until {
		select {
		case <-released:
		case <-ctx.Done():
			return false
		}
	}
	return sleepUntil(ctx, p.due)
}

// sleepUntil returns true at a time, and false if ctx ends first.
func sleepUntil(ctx context.Context, due time.Time) bool {
	left := time.Until(due)
	if left <= 0 {
		return true
	}
	select {
	case <-time.After(left):
		return true
	case <-ctx.Done():
		return false
	}
}

// reader reads one direction of a connection, message after message, until that fails.
type reader func() error

// connection is one between a caller and a node.
type connection struct {
	network           *Network
	ctx               context.Context
	caller            net.Conn
	from              atomic.Int64 // the caller's number; 0 for as long as it is unknown
	to                int
	requests, answers *tape
}

func (c *connection) there() route { return route{int(c.from.Load()), c.to} }
func (c *connection) back() route  { return c.there().back() }

// identify finds the caller among some nodes, and waits for as long as TCP's own handshake would take.
func (c *connection) identify(candidates []int) (from int) {
	from = c.network.callerOf(c.caller, candidates)
	c.from.Store(int64(from))
	sleepUntil(c.ctx, time.Now().Add(c.network.roundTrip(c.there())))
	return from
}

// splitter makes the readers for the two directions of a connection.
type splitter func(c *connection) (readRequests, readAnswers reader, err error)

// carry connects a caller to a port of a node until the connection ends or breaks.
func (n *Network) carry(ctx context.Context, caller net.Conn, to, port int, split splitter) {
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	n.closeWith(ctx, caller)
	callee, err := new(net.Dialer).DialContext(ctx, "tcp", address(nodeHost, port))
	if err != nil {
		return // the node is down
	}
	n.closeWith(ctx, callee)
	c := &connection{network: n, ctx: ctx, caller: caller, to: to}
	c.requests, c.answers = n.newTape(ctx, caller, c.there), n.newTape(ctx, callee, c.back)
	readRequests, readAnswers, err := split(c)
	if err != nil {
		return
	}
	n.all.Go(func() {
		if !n.forward(c.requests, readRequests, callee) || callee.(*net.TCPConn).CloseWrite() != nil {
			hangUp()
		}
	})
	n.forward(c.answers, readAnswers, caller)
}

// forward delivers the bytes of one direction in their order, and reports whether all
// arrived. Like a network, it still delivers what is on its way when the sender has gone.
func (n *Network) forward(t *tape, read reader, receiver net.Conn) bool {
	n.all.Go(func() { // reads ahead, so that the delays of a row of pieces do not add up
		defer close(t.pieces)
		_ = read() // the receiver learns of it by the end of the connection
	})
	for p := range t.pieces {
		if !p.wait(t.ctx) || p.lost {
			return false
		}
		if _, err := receiver.Write(p.bytes); err != nil {
			return false
		}
	}
	return true
}
