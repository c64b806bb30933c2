package transport

import (
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// link is the transports of a leader and a follower. The test plays the follower's main loop.
type link struct {
	leader, follower *RaftTransport
	address          raft.ServerAddress
}

func newLink(t *testing.T, followerRules RaftRules) link {
	t.Helper()
	server := listen(t, Config{}, nil)
	l := link{
		leader:   listen(t, Config{}, nil).RaftTransport(hclog.NewNullLogger(), RaftRules{}),
		follower: server.RaftTransport(hclog.NewNullLogger(), followerRules),
		address:  raft.ServerAddress(server.Addr()),
	}
	t.Cleanup(func() {
		l.leader.Close()
		l.follower.Close()
	})
	return l
}

func headerOf(id string) raft.RPCHeader {
	return raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(id), Addr: []byte(id + ":1")}
}

func heartbeatOf(id string, term uint64) *raft.AppendEntriesRequest {
	return &raft.AppendEntriesRequest{RPCHeader: headerOf(id), Term: term}
}

func (l link) send(request *raft.AppendEntriesRequest) (response raft.AppendEntriesResponse, err error) {
	err = l.leader.sendAppend("follower", l.address, request, &response)
	return response, err
}

// exchange sends a request, and lets the main loop refuse it in term 99. It returns what the loop got.
func (l link) exchange(t *testing.T, request *raft.AppendEntriesRequest) *raft.AppendEntriesRequest {
	t.Helper()
	got := make(chan *raft.AppendEntriesRequest, 1)
	go func() {
		call := <-l.follower.Consumer()
		got <- call.Command.(*raft.AppendEntriesRequest)
		call.Respond(&raft.AppendEntriesResponse{Term: 99}, nil)
	}()
	if response, err := l.send(request); err != nil || response.Term != 99 || response.Success {
		t.Fatalf("the answer is not that of the main loop: %+v, %v", response, err)
	}
	return <-got
}

func TestOnlyTheMainLoopAnswersAHeartbeatOfAnotherTerm(t *testing.T) {
	l := newLink(t, RaftRules{Term: func() uint64 { return 5 }})
	l.follower.SetHeartbeatHandler(func(call raft.RPC) { call.Respond(nil, errors.New("raft's heartbeat handler was called")) })
	for _, term := range []uint64{4, 6} {
		if got := l.exchange(t, heartbeatOf("leader", term)); got.Term != term {
			t.Errorf("the main loop got term %d, want %d", got.Term, term)
		}
	}
	if at := l.follower.LastHeartbeat(); !at.IsZero() {
		t.Errorf("the transport answered a heartbeat at %v", at)
	}
}

func TestABusyFollowerAnswersHeartbeatsAndKeepsTheNewest(t *testing.T) {
	var term atomic.Uint64
	l := newLink(t, RaftRules{Term: term.Load})
	l.follower.SetHeartbeatHandler(func(call raft.RPC) { call.Respond(nil, errors.New("raft's heartbeat handler was called")) })
	const newest = 20
	for term.Load() < newest {
		if response, err := l.send(heartbeatOf("leader", term.Add(1))); err != nil || !response.Success || response.Term != term.Load() {
			t.Fatalf("a heartbeat of term %d while nobody reads: %+v, %v", term.Load(), response, err)
		}
	}
	if l.follower.LastHeartbeat().IsZero() {
		t.Error("the transport does not remember that it heard the leader")
	}
	wait.For(t, "the relay has the newest heartbeat", func() bool { return len(l.follower.heartbeats.kept) == 0 })
	if got := (<-l.follower.Consumer()).Command.(*raft.AppendEntriesRequest); got.Term != newest {
		t.Errorf("the main loop got the heartbeat of term %d, want %d", got.Term, newest)
	}
}

func TestARefusedHeartbeatIsNeitherAnsweredNorKept(t *testing.T) {
	l := newLink(t, RaftRules{
		Term: func() uint64 { return 5 },
		Hear: func(call raft.RPC) bool { RefuseRaft(call, errors.New("not a member yet")); return true },
	})
	if _, err := l.send(heartbeatOf("leader", 5)); err == nil || !strings.Contains(err.Error(), "not a member yet") {
		t.Errorf("a heartbeat that Hear refuses: %v", err)
	}
	if !l.follower.LastHeartbeat().IsZero() {
		t.Error("the refused heartbeat was kept")
	}
}

func TestAnAppendCommitsNothingBeyondItsLastEntry(t *testing.T) {
	l := newLink(t, RaftRules{})
	for _, test := range []struct{ previous, entries, commit, want uint64 }{
		{10, 3, 100, 13},
		{10, 3, 12, 12},
		{10, 0, 100, 10},
		{10, 3, 7, 7},
		{0, 0, 100, 0},
	} {
		request := heartbeatOf("leader", 2)
		request.PrevLogEntry, request.LeaderCommitIndex = test.previous, test.commit
		for i := range test.entries {
			request.Entries = append(request.Entries, &raft.Log{Index: test.previous + i + 1, Term: 2})
		}
		if got := l.exchange(t, request).LeaderCommitIndex; got != test.want {
			t.Errorf("%+v: raft got the commit index %d", test, got)
		}
	}
}

func TestASnapshotIsJudgedAfterItsLeadersHeartbeat(t *testing.T) {
	var judged atomic.Bool
	heard := make(chan struct{}, 3)
	l := newLink(t, RaftRules{Hear: func(call raft.RPC) bool {
		if _, snapshot := call.Command.(*raft.InstallSnapshotRequest); snapshot {
			judged.Store(true)
		}
		heard <- struct{}{}
		return false
	}})
	sent := make(chan error, 1)
	go func() {
		request := &raft.InstallSnapshotRequest{RPCHeader: headerOf("leader"), Term: 3, Size: 5}
		sent <- l.leader.InstallSnapshot("follower", l.address, request, new(raft.InstallSnapshotResponse), strings.NewReader("state"))
	}()
	<-heard
	if judged.Load() {
		t.Fatal("the snapshot was judged while the main loop was busy")
	}
	if first, ok := (<-l.follower.Consumer()).Command.(*raft.AppendEntriesRequest); !ok || first.Term != 3 || string(first.ID) != "leader" {
		t.Errorf("the main loop first got %+v, want the leader's heartbeat", first)
	}
	snapshot := <-l.follower.Consumer()
	_, err := io.Copy(io.Discard, snapshot.Reader)
	snapshot.Respond(&raft.InstallSnapshotResponse{Success: true}, err)
	if err := <-sent; err != nil || !judged.Load() {
		t.Errorf("the snapshot: %v, judged: %t", err, judged.Load())
	}
}

// slowTerms is a disk on which storing one term takes until the test lets it end.
type slowTerms struct {
	*raft.InmemStore

	term           uint64
	begun, release chan struct{}
}

func (s slowTerms) SetUint64(key []byte, value uint64) error {
	if string(key) == "CurrentTerm" && value == s.term {
		s.begun <- struct{}{}
		<-s.release
	}
	return s.InmemStore.SetUint64(key, value)
}

// A real raft stands for election in term 2. The leader of term 3 sends it a heartbeat, and
// only then does the deciding vote of term 2 arrive.
func TestLateVotesElectNobodyInANewerTerm(t *testing.T) {
	voter, own := listen(t, Config{}, nil), listen(t, Config{}, nil)
	peer := voter.RaftTransport(hclog.NewNullLogger(), RaftRules{})
	defer peer.Close()
	network := own.RaftTransport(hclog.NewNullLogger(), RaftRules{})
	conf := raft.DefaultConfig()
	conf.LocalID, conf.Logger = "candidate", hclog.NewNullLogger()
	conf.HeartbeatTimeout, conf.ElectionTimeout = time.Hour, time.Hour
	store := slowTerms{raft.NewInmemStore(), 3, make(chan struct{}, 1), make(chan struct{})}
	candidate, err := raft.NewRaft(conf, counter{}, store, store, raft.NewInmemSnapshotStore(), network)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = candidate.Shutdown().Error() }()
	if err := candidate.BootstrapCluster(raft.Configuration{Servers: []raft.Server{
		{ID: "candidate", Address: raft.ServerAddress(own.Addr())}, {ID: "voter", Address: raft.ServerAddress(voter.Addr())},
	}}).Error(); err != nil {
		t.Fatal(err)
	}
	l := link{leader: peer, address: raft.ServerAddress(own.Addr())}
	if err := peer.TimeoutNow("candidate", l.address, &raft.TimeoutNowRequest{RPCHeader: headerOf("voter")}, new(raft.TimeoutNowResponse)); err != nil {
		t.Fatal(err)
	}
	ballot := <-peer.Consumer()

	answered := make(chan error, 1)
	go func() {
		_, err := l.send(heartbeatOf("voter", 3))
		answered <- err
	}()
	<-store.begun
	// The main loop must be the one that stores the term. If it is, it takes no other request now.
	probe := time.NewTimer(50 * time.Millisecond)
	select {
	case network.requests <- ownCall(nil):
		t.Error("the term is changed outside raft's main loop")
	case <-probe.C:
	}
	close(store.release)
	if err := <-answered; err != nil {
		t.Fatal(err)
	}
	ballot.Respond(&raft.RequestVoteResponse{Term: 2, Granted: true}, nil)
	if response, err := l.send(&raft.AppendEntriesRequest{RPCHeader: headerOf("voter"), Term: 2, PrevLogEntry: 1}); err != nil || response.Term != 3 {
		t.Fatalf("an append of the old term: %+v, %v", response, err)
	}
	if state := candidate.State(); state != raft.Follower {
		t.Errorf("with the votes of term 2 the node is a %v in term %d", state, candidate.CurrentTerm())
	}
}
