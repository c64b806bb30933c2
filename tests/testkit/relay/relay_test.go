package relay_test

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/relay"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
	"github.com/stemedb/stemedb/transport"
)

// peer is the real transport of a node. It answers every request, grants every vote, and keeps what it has received.
type peer struct {
	transport.Handler // only Term is called

	relay.Node
	name   string
	port   *transport.Transport
	raft   *raft.NetworkTransport
	gossip net.PacketConn

	mu        sync.Mutex
	received  int
	snapshots [][]byte
}

func (p *peer) Term(context.Context, transport.TermRequest) (transport.TermResponse, error) {
	return transport.TermResponse{}, nil
}

func (p *peer) serve(ctx context.Context) {
	for {
		select {
		case call := <-p.raft.Consumer():
			var snapshot []byte
			if call.Reader != nil {
				snapshot, _ = io.ReadAll(call.Reader)
			}
			p.mu.Lock()
			p.received++
			if call.Reader != nil {
				p.snapshots = append(p.snapshots, snapshot)
			}
			p.mu.Unlock()
			if _, vote := call.Command.(*raft.RequestVoteRequest); vote {
				call.Respond(&raft.RequestVoteResponse{Term: 99, Granted: true}, nil)
			} else {
				call.Respond(&raft.AppendEntriesResponse{Term: 99}, nil)
			}
		case <-ctx.Done():
			return
		}
	}
}

func (p *peer) got() (requests int, snapshots [][]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.received, slices.Clone(p.snapshots)
}

var snapshot = bytes.Repeat([]byte("state "), 50_000)

// send sends a request of a kind and waits for the answer.
func (p *peer) send(to *peer, kind relay.Kind, term uint64) error {
	header := raft.RPCHeader{ID: []byte(p.name), Addr: []byte(p.Addr())}
	id, at := raft.ServerID(to.name), raft.ServerAddress(to.name+"@"+to.Addr())
	switch kind {
	case relay.PreVote:
		return p.raft.RequestPreVote(id, at, &raft.RequestPreVoteRequest{RPCHeader: header, Term: term}, &raft.RequestPreVoteResponse{})
	case relay.Vote:
		return p.raft.RequestVote(id, at, &raft.RequestVoteRequest{RPCHeader: header, Term: term}, &raft.RequestVoteResponse{})
	case relay.Heartbeat:
		return p.raft.AppendEntries(id, at, &raft.AppendEntriesRequest{RPCHeader: header, Term: term}, &raft.AppendEntriesResponse{})
	case relay.Append:
		entries := []*raft.Log{{Index: 1, Term: term, Data: []byte("a claim"), AppendedAt: time.Now()}}
		return p.raft.AppendEntries(id, at, &raft.AppendEntriesRequest{RPCHeader: header, Term: term, Entries: entries}, &raft.AppendEntriesResponse{})
	case relay.Snapshot:
		request := &raft.InstallSnapshotRequest{RPCHeader: header, Term: term, Size: int64(len(snapshot))}
		return p.raft.InstallSnapshot(id, at, request, &raft.InstallSnapshotResponse{}, bytes.NewReader(snapshot))
	case relay.TimeoutNow:
		return p.raft.TimeoutNow(id, at, &raft.TimeoutNowRequest{RPCHeader: header}, &raft.TimeoutNowResponse{})
	}
	_, err := p.port.Client().Term(context.Background(), to.Addr(), transport.TermRequest{})
	return err
}

// pair starts two peers behind a relay. This process counts as the second.
func pair(t *testing.T) (network *relay.Network, one, two *peer) {
	if err := relay.Available(); err != nil {
		suite.Missing(t, err)
	}
	blocks, err := localcluster.ReserveBlocks(2)
	check(t, err)
	var peers []*peer
	for i, block := range blocks {
		p := &peer{name: "peer" + strconv.Itoa(i+1)}
		p.Node = relay.Node{ClusterPort: block.ClusterPort(), GossipPort: block.GossipPort(), PID: func() int { return i * os.Getpid() }}
		p.port, err = transport.Listen(transport.Config{Addr: "127.0.0.1:" + strconv.Itoa(p.ClusterPort), Logger: slog.New(slog.DiscardHandler)})
		check(t, err)
		p.port.Serve(p)
		p.raft = raft.NewNetworkTransportWithLogger(p.port.RaftLayer(), 3, time.Minute, hclog.NewNullLogger())
		p.gossip, err = net.ListenPacket("udp", "127.0.0.1:"+strconv.Itoa(p.GossipPort))
		check(t, err)
		var serving sync.WaitGroup
		serving.Go(func() { p.serve(t.Context()) })
		t.Cleanup(func() {
			serving.Wait()
			check(t, errors.Join(p.raft.Close(), p.port.Close(), p.gossip.Close(), block.Release()))
		})
		peers = append(peers, p)
	}
	network, err = relay.Start([]relay.Node{peers[0].Node, peers[1].Node})
	check(t, err)
	t.Cleanup(network.Close)
	return network, peers[0], peers[1]
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEachKindOfMessageIsRecognisedAndCanBeLost(t *testing.T) {
	for kind, term := range map[relay.Kind]uint64{
		relay.PreVote: 7, relay.Vote: 7, relay.Heartbeat: 7, relay.Append: 7, relay.Snapshot: 7, relay.TimeoutNow: 0, relay.Call: 0,
	} {
		t.Run(string(kind), func(t *testing.T) {
			network, one, two := pair(t)
			size := map[relay.Kind]int64{relay.Snapshot: int64(len(snapshot))}[kind]
			for _, target := range []relay.Message{
				{From: 2, To: 1, Kind: kind, Term: term, Size: size},
				{From: 1, To: 2, Kind: kind, Term: term, Size: size, Answer: true, Granted: kind == relay.Vote},
			} {
				check(t, two.send(one, kind, term))
				fault, heal := context.WithCancel(t.Context())
				network.Impose(fault, func(m relay.Message) relay.Fate { return relay.Fate{Lost: m == target} })
				if two.send(one, kind, term) == nil {
					t.Errorf("the request succeeds although %+v is lost", target)
				}
				heal()
			}
			check(t, two.send(one, kind, term))
			if got := network.Disturbed(kind); got < 2 {
				t.Errorf("%d messages count as disturbed, want at least 2", got)
			}
		})
	}
}

func TestAMessageThatIsHeldBackIsOvertakenAndStillArrives(t *testing.T) {
	network, one, two := pair(t)
	release := make(chan struct{})
	network.Impose(t.Context(), func(m relay.Message) relay.Fate {
		if m.Kind == relay.Vote {
			return relay.Fate{Until: release}
		}
		return relay.Fate{Delay: time.Millisecond}
	})
	voted := make(chan error, 1)
	go func() { voted <- two.send(one, relay.Vote, 1) }()
	wait.For(t, "the vote is held back", func() bool { return network.Disturbed(relay.Vote) == 1 })
	check(t, two.send(one, relay.Heartbeat, 1))
	if requests, _ := one.got(); requests != 1 {
		t.Fatalf("%d requests have arrived, want only the heartbeat", requests)
	}
	close(release)
	check(t, <-voted)
}

func TestALostSnapshotBreaksOffHalfway(t *testing.T) {
	network, one, two := pair(t)
	check(t, two.send(one, relay.Snapshot, 1))
	network.Impose(t.Context(), func(relay.Message) relay.Fate { return relay.Fate{Lost: true} })
	_ = two.send(one, relay.Snapshot, 1)
	wait.For(t, "both snapshots end", func() bool { requests, _ := one.got(); return requests == 2 })
	_, got := one.got()
	if !bytes.Equal(got[0], snapshot) || len(got[1]) == 0 || len(got[1]) > len(snapshot)/2 {
		t.Errorf("%d and %d of %d bytes have arrived, want all and about half", len(got[0]), len(got[1]), len(snapshot))
	}
}

func TestGossipIsCutOneWayAndRepliesPassTheRelay(t *testing.T) {
	network, one, two := pair(t)
	tell := func(from, to *peer, text string) {
		_, err := from.gossip.WriteTo([]byte(text), &net.UDPAddr{IP: net.ParseIP(relay.Host), Port: to.GossipPort})
		check(t, err)
	}
	expect := func(at, from *peer, text string) {
		buffer := make([]byte, 64)
		check(t, at.gossip.SetReadDeadline(time.Now().Add(time.Minute)))
		size, source, err := at.gossip.ReadFrom(buffer)
		check(t, err)
		if want := relay.Host + ":" + strconv.Itoa(from.GossipPort); string(buffer[:size]) != text || source.String() != want {
			t.Fatalf("%q from %v, want %q from %s", buffer[:size], source, text, want)
		}
	}
	fault, heal := context.WithCancel(t.Context())
	network.Impose(fault, func(m relay.Message) relay.Fate { return relay.Fate{Lost: m.From == 1} })
	tell(one, two, "lost")
	tell(two, one, "the other way")
	expect(one, two, "the other way")
	wait.For(t, "the packet is lost", func() bool { return network.Disturbed(relay.Gossip) == 1 })
	heal()
	tell(one, two, "healed")
	expect(two, one, "healed")
}

func TestTwoLeadersOfOneTermAreNoticed(t *testing.T) {
	for _, c := range []struct {
		kind relay.Kind
		term uint64
		want error
	}{
		{relay.Heartbeat, 5, relay.ErrTwoLeaders},
		{relay.Append, 5, relay.ErrTwoLeaders},
		{relay.Snapshot, 5, relay.ErrTwoLeaders},
		{relay.Vote, 5, nil},
		{relay.Heartbeat, 6, nil},
	} {
		network, one, two := pair(t)
		check(t, errors.Join(one.send(two, relay.Heartbeat, 5), one.send(two, relay.Append, 5), two.send(one, c.kind, c.term)))
		if err := network.Err(); !errors.Is(err, c.want) {
			t.Errorf("%s of term %d after another leader's heartbeat of term 5: %v, want %v", c.kind, c.term, err, c.want)
		}
	}
}

func TestASlowLinkTakesItsTimeAndCountsWhatWasSent(t *testing.T) {
	network, one, two := pair(t)
	link := relay.Link{Rate: 20 * relay.Mbit, RoundTrip: 20 * time.Millisecond}
	network.Shape(t.Context(), link, 1, 2)
	began := time.Now()
	check(t, two.send(one, relay.Snapshot, 1))
	size := int64(len(snapshot))
	if took, least := time.Since(began), link.Time(size)+link.RoundTrip; took < least {
		t.Errorf("the snapshot took %v, and the link needs %v", took, least)
	}
	if _, got := one.got(); !bytes.Equal(got[0], snapshot) {
		t.Error("the snapshot has changed on its way")
	}
	if sent := network.Sent(2, 1, relay.Snapshot); sent < size || sent > size+1000 || network.Sent(2, 1) <= sent || network.Sent(2, 1, relay.Append) > 0 {
		t.Errorf("%d of %d bytes count for a snapshot of %d", sent, network.Sent(2, 1), size)
	}
}

func TestALinkThatIsDownDeliversOnceItIsBack(t *testing.T) {
	network, one, two := pair(t)
	check(t, two.send(one, relay.Heartbeat, 1))
	down, back := context.WithCancel(t.Context())
	network.Shape(down, relay.Link{Down: true}, 1, 2)
	voted := make(chan error)
	go func() { voted <- two.send(one, relay.Vote, 1) }()
	wait.For(t, "the vote is sent", func() bool { return network.Sent(2, 1, relay.Vote) > 0 })
	if requests, _ := one.got(); requests != 1 {
		t.Errorf("%d requests have arrived, want only the heartbeat", requests)
	}
	back()
	check(t, <-voted)
}

func TestANodeThatHasMovedIsOnlyReachedAtItsNewAddress(t *testing.T) {
	network, one, two := pair(t)
	host, err := network.Move(1)
	check(t, err)
	if want := net.JoinHostPort(host, strconv.Itoa(one.ClusterPort)); host == relay.Host || network.Addr(1) != want {
		t.Fatalf("the node has moved to %s and is at %s", host, network.Addr(1))
	}
	_, err = two.port.Client().Term(t.Context(), network.Addr(1), transport.TermRequest{})
	check(t, err)
	wait.For(t, "the old address is dead", func() bool { return two.send(one, relay.Call, 0) != nil })
}
