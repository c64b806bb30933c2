package transport

import (
	"errors"
	"io"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
)

func named(member string) Config {
	return Config{ClusterID: func() string { return "c" }, Member: func() string { return member }}
}

// An address passes on to another machine: what is meant for the member before it
// does not reach it.
func TestARaftConnectionReachesOnlyTheMemberThatItMeans(t *testing.T) {
	from, to := listen(t, named("a"), nil), listen(t, named("b~2"), nil)
	at := raft.ServerAddress(to.Addr())
	if _, err := from.RaftLayer().Dial(memberAt("b~1", at), 5*time.Second); !errors.Is(err, ErrOtherMember) || !errors.Is(err, ErrUnreachable) {
		t.Errorf("the member before it is reached: %v", err)
	}
	conn, err := from.RaftLayer().Dial(memberAt("b~2", at), 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	theirs, err := to.RaftLayer().Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer theirs.Close()
	// Nothing of the greeting is left for raft to read.
	if _, err := conn.Write([]byte("raft")); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, 4)
	if _, err := io.ReadFull(theirs, got); err != nil || string(got) != "raft" {
		t.Errorf("raft reads %q, %v", got, err)
	}
}

func TestAMemberClosesAConnectionThatNamesNoMember(t *testing.T) {
	to := listen(t, named("b"), nil)
	conn, err := listen(t, named("a"), nil).RaftLayer().Dial(raft.ServerAddress(to.Addr()), 5*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	_ = conn.SetReadDeadline(time.Now().Add(5 * time.Second))
	if _, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("the connection stays open: %v", err)
	}
}

// What the rules refuse never reaches raft, and the sender learns why.
func TestRaftHearsAndSaysWhatTheRulesAllow(t *testing.T) {
	refused := errors.New("not now")
	onlyAppends := func(call raft.RPC) bool {
		if _, ok := call.Command.(*raft.AppendEntriesRequest); ok {
			return false
		}
		RefuseRaft(call, refused)
		return true
	}
	a, b := listen(t, named("a"), nil), listen(t, named("b"), nil)
	rules := RaftRules{Hear: onlyAppends, Address: func(raft.ServerID, raft.ServerAddress) raft.ServerAddress { return raft.ServerAddress(b.Addr()) }}
	from, to := a.RaftTransport(hclog.NewNullLogger(), RaftRules{Address: rules.Address}), b.RaftTransport(hclog.NewNullLogger(), rules)
	defer to.Close()
	defer from.Close()
	answered := make(chan struct{})
	go func() {
		defer close(answered)
		rpc := <-to.Consumer()
		rpc.Respond(&raft.AppendEntriesResponse{Success: true}, nil)
	}()
	const old = raft.ServerAddress("the address that the configuration has")
	if err := from.RequestVote("b", old, &raft.RequestVoteRequest{}, &raft.RequestVoteResponse{}); err == nil || err.Error() != refused.Error() {
		t.Errorf("a vote: %v", err)
	}
	if err := from.TimeoutNow("b", old, &raft.TimeoutNowRequest{}, &raft.TimeoutNowResponse{}); err == nil || err.Error() != refused.Error() {
		t.Errorf("a transfer: %v", err)
	}
	var answer raft.AppendEntriesResponse
	if err := from.AppendEntries("b", old, &raft.AppendEntriesRequest{Term: 1, PrevLogEntry: 1}, &answer); err != nil || !answer.Success {
		t.Errorf("an append: %v, %+v", err, answer)
	}
	<-answered
	from.rules.Say = func(raft.ServerID, any) error { return refused }
	if err := from.RequestPreVote("b", old, &raft.RequestPreVoteRequest{}, &raft.RequestPreVoteResponse{}); !errors.Is(err, refused) {
		t.Errorf("a vote is asked for: %v", err)
	}
}
