package relay

import (
	"context"
	"net"
)

// inFlight is how many messages one direction of a connection holds before its sender must wait.
const inFlight = 1024

// parcel is a message with its bytes. Without a sender, it is never disturbed.
type parcel struct {
	Message
	bytes []byte
}

// source returns the next message of one direction of a connection.
type source func() (parcel, error)

// splitter makes the sources for a connection between a caller and the node with the number to.
type splitter func(ctx context.Context, caller, callee net.Conn, to int) (requests, answers source, err error)

// carry connects a caller to a port of a node until the connection ends or breaks.
func (n *Network) carry(caller net.Conn, to, port int, split splitter) {
	ctx, hangUp := context.WithCancel(n.ctx)
	defer hangUp()
	n.closeWith(ctx, caller)
	callee, err := new(net.Dialer).DialContext(ctx, "tcp", address(nodeHost, port))
	if err != nil {
		return // the node is down
	}
	n.closeWith(ctx, callee)
	requests, answers, err := split(ctx, caller, callee, to)
	if err != nil {
		return
	}
	n.all.Go(func() {
		if !n.forward(ctx, requests, callee) || callee.(*net.TCPConn).CloseWrite() != nil {
			hangUp()
		}
	})
	n.forward(ctx, answers, caller)
}

// forward delivers the messages of one direction in their order, and reports whether all
// arrived. Like a network, it still delivers what is on its way when the sender has gone.
func (n *Network) forward(ctx context.Context, next source, receiver net.Conn) bool {
	type judged struct {
		parcel
		verdict
	}
	queue := make(chan judged, inFlight)
	n.all.Go(func() { // reads ahead, so that the delays of a row of messages do not add up
		defer close(queue)
		for {
			p, err := next()
			if err != nil {
				return
			}
			select {
			case queue <- judged{p, n.judge(p.Message)}:
			case <-ctx.Done():
				return
			}
		}
	})
	for m := range queue {
		if !m.wait(ctx) {
			return false
		}
		if m.lost {
			if m.Kind == Snapshot && !m.Answer {
				_, _ = receiver.Write(m.bytes[:len(m.bytes)/2]) // the connection breaks either way
			}
			return false
		}
		if _, err := receiver.Write(m.bytes); err != nil {
			return false
		}
	}
	return true
}
