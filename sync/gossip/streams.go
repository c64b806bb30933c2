package gossip

import (
	"context"
	"errors"
	"log"
	"net"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/stemedb/stemedb/internal/files/openfiles"
	"github.com/stemedb/stemedb/internal/net/localuser"
	"github.com/stemedb/stemedb/internal/net/network"
)

const (
	// slowestRate, in bytes a second, is a quarter of the slowest link that a cluster must work on.
	slowestRate = 32 << 10
	// portAttempts is how often the system is asked for a port that is free for both TCP and UDP.
	portAttempts = 10
)

// streams is memberlist's network transport, with time limits that allow for the size of an
// exchange. Joining sends all shared data in both directions, and memberlist's fixed limit would keep
// a node behind a slow link out for ever once that data has grown.
type streams struct {
	network.GossipPort

	network  network.Network
	admit    func(net.Conn) error // Config.Admit
	accepted chan net.Conn
	open     chan struct{}   // holds one for each accepted connection that is open
	ctx      context.Context // its end closes all connections
	cancel   context.CancelFunc
	stopped  chan struct{}
	stopOnce sync.Once
	passing  sync.WaitGroup
}

// listenForStreams opens the gossip port. Connections end with ctx.
func listenForStreams(ctx context.Context, on network.Network, admit func(net.Conn) error, host string, port int, logger *log.Logger) (*streams, error) {
	opened, err := on.ListenForGossip(host, port, logger)
	for attempt := 1; err != nil && port == 0 && attempt < portAttempts; attempt++ {
		opened, err = on.ListenForGossip(host, port, logger)
	}
	if err != nil {
		return nil, err
	}
	s := &streams{GossipPort: opened, network: on, admit: admit, accepted: make(chan net.Conn), stopped: make(chan struct{})}
	s.open = make(chan struct{}, openfiles.OfProcess().Gossip)
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.passing.Go(s.passOn)
	return s, nil
}

// passOn hands accepted connections to memberlist.
func (s *streams) passOn() {
	for {
		select {
		case conn := <-s.GossipPort.StreamCh():
			s.pass(conn)
		case <-s.stopped:
			return
		}
	}
}

// pass closes a connection that is not admitted, or if this port's share of open files is used up. The other side tries again.
func (s *streams) pass(conn net.Conn) {
	var refusal error
	if s.admit != nil {
		refusal = s.admit(conn)
	}

	switch {
	case errors.Is(refusal, localuser.ErrClosed):
		conn = &closedStream{Conn: conn}
	case refusal != nil:
		_ = conn.Close()
		return
	}

	select {
	case s.open <- struct{}{}:
	default:
		_ = conn.Close()
		return
	}
	counted := newStream(s.ctx, conn)
	counted.closed = sync.OnceFunc(func() { <-s.open })
	select {
	case s.accepted <- counted:
	case <-s.ctx.Done():
	}
}

// StreamCh implements memberlist.Transport.
func (s *streams) StreamCh() <-chan net.Conn { return s.accepted }

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (s *streams) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	conn, err := s.network.Dial(s.ctx, to.Addr, timeout)
	if err != nil {
		return nil, err
	}
	return newStream(s.ctx, conn), nil
}

// Shutdown implements memberlist.Transport.
func (s *streams) Shutdown() error {
	s.cancel()
	err := s.GossipPort.Shutdown() // waits until its last connection is taken
	s.stopOnce.Do(func() { close(s.stopped) })
	s.passing.Wait()
	return err
}

// stream is a connection whose deadline moves by the time that each byte needs on the slowest link.
// That also covers bytes which the kernel has taken and not yet sent. One goroutine uses it.
type stream struct {
	net.Conn

	deadline time.Time
	release  func() bool
	closed   func()
}

func newStream(ctx context.Context, conn net.Conn) *stream {
	return &stream{Conn: conn, closed: func() {}, release: context.AfterFunc(ctx, func() { _ = conn.Close() })}
}

// SetDeadline implements net.Conn.
func (s *stream) SetDeadline(t time.Time) error {
	s.deadline = t
	return s.Conn.SetDeadline(t)
}

func (s *stream) allowFor(bytes int) {
	if !s.deadline.IsZero() {
		_ = s.SetDeadline(s.deadline.Add(time.Duration(bytes) * time.Second / slowestRate)) // the next read or write reports a closed connection
	}
}

// Read implements net.Conn.
func (s *stream) Read(p []byte) (int, error) {
	n, err := s.Conn.Read(p)
	s.allowFor(n)
	return n, err
}

// Write implements net.Conn.
func (s *stream) Write(p []byte) (int, error) {
	s.allowFor(len(p))
	return s.Conn.Write(p)
}

// Close implements net.Conn.
func (s *stream) Close() error {
	s.release()
	s.closed()
	return s.Conn.Close()
}
