package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// socketFault is how the reads and the writes of a connection fail. Writes without an error are lost.
type socketFault struct{ read, write error }

// faultyHost lets its first raftPool connections fail, once fault is set.
type faultyHost struct {
	*sim.Host

	dials atomic.Int64
	fault atomic.Pointer[socketFault]
}

func (h *faultyHost) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	conn, err := h.Host.Dial(ctx, addr, timeout)
	if h.dials.Add(1) > raftPool || err != nil {
		return conn, err
	}
	return faultyConn{conn, h}, nil
}

type faultyConn struct {
	net.Conn

	host *faultyHost
}

func (c faultyConn) Read(p []byte) (int, error) {
	if fault := c.host.fault.Load(); fault != nil {
		return 0, fault.read
	}
	return c.Conn.Read(p)
}

func (c faultyConn) Write(p []byte) (int, error) {
	fault := c.host.fault.Load()
	switch {
	case fault == nil:
		return c.Conn.Write(p)
	case fault.write != nil:
		return 0, fault.write
	default:
		return len(p), nil
	}
}

// withVoter returns a candidate's transport, whose pool is full, and a voter that grants every request except those
// of refusedTerm. requests counts those that reach the voter from now on.
func withVoter(t *testing.T) (candidate *RaftTransport, host *faultyHost, voter raft.ServerAddress, requests *atomic.Int64) {
	t.Helper()
	network := sim.NewNetwork()
	host = &faultyHost{Host: network.AddHost("candidate")}
	candidate = listen(t, Config{Addr: "candidate:1", Network: host}, nil).RaftTransport(hclog.NewNullLogger(), RaftRules{})
	server := listen(t, Config{Addr: "voter:1", Network: network.AddHost("voter")}, nil)
	peer := server.RaftTransport(hclog.NewNullLogger(), RaftRules{})
	voter = raft.ServerAddress(server.Addr())

	requests = new(atomic.Int64)
	var answering sync.WaitGroup
	answering.Go(func() {
		for {
			select {
			case rpc := <-peer.Consumer():
				requests.Add(1)
				var refusal error
				if vote, ok := rpc.Command.(*raft.RequestVoteRequest); ok && vote.Term == refusedTerm {
					refusal = errors.New("refused")
				}
				rpc.Respond(struct{ Granted bool }{refusal == nil}, refusal)
			case <-t.Context().Done():
				return
			}
		}
	})
	t.Cleanup(func() {
		answering.Wait()
		candidate.Close()
		peer.Close()
	})

	// A dial takes simulated time, so each of these requests finds the pool empty.
	var filling sync.WaitGroup
	for range raftPool {
		filling.Go(func() {
			if err := candidate.RequestVote("n1", voter, new(raft.RequestVoteRequest), new(raft.RequestVoteResponse)); err != nil {
				t.Error(err)
			}
		})
	}
	filling.Wait()
	requests.Store(0)
	return candidate, host, voter, requests
}

func TestAVoteIsAskedAgainOnlyIfItsConnectionBroke(t *testing.T) {
	ofSocket := func(err error) error { return &net.OpError{Net: "tcp", Err: err} }
	for name, c := range map[string]struct {
		fault   socketFault
		granted bool
	}{
		"the process has restarted":     {socketFault{read: io.EOF}, true},
		"it has, without ending TLS":    {socketFault{read: io.ErrUnexpectedEOF}, true},
		"the machine has restarted":     {socketFault{read: ofSocket(syscall.ECONNRESET)}, true},
		"a keep-alive has been refused": {socketFault{write: ofSocket(syscall.EPIPE)}, true},
		"a keep-alive has timed out":    {socketFault{write: ofSocket(syscall.ETIMEDOUT)}, true},
		"the voter is slow":             {socketFault{read: ofSocket(os.ErrDeadlineExceeded)}, false},
	} {
		for _, preVote := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", pre-vote: ", preVote), func(t *testing.T) {
				sim.Run(t, func(t *testing.T) {
					candidate, host, voter, _ := withVoter(t)
					host.fault.Store(&c.fault)

					var vote raft.RequestVoteResponse
					var promise raft.RequestPreVoteResponse
					var err error
					if preVote {
						err = candidate.RequestPreVote("n1", voter, new(raft.RequestPreVoteRequest), &promise)
					} else {
						err = candidate.RequestVote("n1", voter, new(raft.RequestVoteRequest), &vote)
					}
					if granted := vote.Granted || promise.Granted; granted != c.granted || (err == nil) != c.granted {
						t.Errorf("granted: %t, error: %v", granted, err)
					}
				})
			})
		}
	}

	t.Run("the voter refuses", func(t *testing.T) {
		sim.Run(t, func(t *testing.T) {
			candidate, _, voter, requests := withVoter(t)
			err := candidate.RequestVote("n1", voter, &raft.RequestVoteRequest{Term: refusedTerm}, new(raft.RequestVoteResponse))
			if err == nil || requests.Load() != 1 {
				t.Errorf("the voter was asked %d times: %v", requests.Load(), err)
			}
		})
	})
}
