package transport

import (
	"errors"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/wait"
	"github.com/stemedb/stemedb/transport/flow"
)

// sendSnapshot sends what is written to the returned pipe as a snapshot, and plays the follower's
// main loop until that has the request.
func (l link) sendSnapshot(t *testing.T) (*io.PipeWriter, raft.RPC) {
	content, writer := io.Pipe()
	sent := make(chan error)
	go func() {
		request := &raft.InstallSnapshotRequest{RPCHeader: headerOf("leader"), Term: 1, Size: 1 << 30}
		sent <- l.leader.InstallSnapshot("follower", l.address, request, new(raft.InstallSnapshotResponse), content)
	}()
	t.Cleanup(func() {
		writer.CloseWithError(errors.New("the test is over"))
		l.leader.Close()
		<-sent
	})
	<-l.follower.Consumer() // the heartbeat before a snapshot
	return writer, <-l.follower.Consumer()
}

func TestAFollowerGivesUpOnASnapshotThatStops(t *testing.T) {
	t.Parallel()
	_, call := newLink(t, RaftRules{}).sendSnapshot(t)
	if _, err := io.Copy(io.Discard, call.Reader); !errors.Is(err, flow.ErrStalled) {
		t.Errorf("reading ended with %v", err)
	}
}

// The follower's main loop is busy with the snapshot, and never takes the heartbeat.
func TestAReceiptCountsAsTheAnswerToAHeartbeat(t *testing.T) {
	t.Parallel()
	l := newLink(t, RaftRules{})
	writer, call := l.sendSnapshot(t)
	go io.Copy(io.Discard, call.Reader)
	go func() {
		for err := error(nil); err == nil; {
			_, err = writer.Write(make([]byte, 1024))
		}
	}()
	wait.For(t, "a receipt", func() bool { return !l.leader.LastReceipt("follower").IsZero() })
	for range 3 {
		var response raft.AppendEntriesResponse
		if err := l.leader.AppendEntries("follower", l.address, heartbeatOf("leader", 1), &response); err != nil || !response.Success {
			t.Fatalf("a heartbeat beside a transfer: %+v, %v", response, err)
		}
	}
}

func TestAFailedAppendWaitsForItsFollower(t *testing.T) {
	for _, end := range []string{"the follower returns", "the leader steps down"} {
		t.Run(end, func(t *testing.T) {
			var deposed atomic.Bool
			var looks atomic.Int64
			network, follower := withFollower(t, RaftRules{Replicates: func(raft.ServerID, uint64) bool {
				looks.Add(1)
				return !deposed.Load()
			}})
			gone := raft.ServerAddress(stranger(t, func(net.Conn) {}))
			if network.AppendEntries("n1", gone, heartbeatOf("leader", 1), new(raft.AppendEntriesResponse)) == nil {
				t.Fatal("a heartbeat has reached nobody, and succeeded")
			}
			failed := make(chan error, 1)
			go func() {
				failed <- network.AppendEntries("n1", gone, appendOf(1, 1, 1), new(raft.AppendEntriesResponse))
			}()
			wait.For(t, "the append waits", func() bool { return looks.Load() > 2 })
			if len(failed) > 0 {
				t.Fatal("raft was told of the failure while the follower was away")
			}
			if end == "the leader steps down" {
				deposed.Store(true)
			} else if err := network.AppendEntries("n1", follower, heartbeatOf("leader", 1), new(raft.AppendEntriesResponse)); err != nil {
				t.Fatal(err)
			}
			if err := <-failed; !errors.Is(err, ErrUnreachable) {
				t.Errorf("the append ended with %v", err)
			}
		})
	}
}

func TestNoEntriesAreSentUntilARefusingFollowerAgrees(t *testing.T) {
	network, follower := withFollower(t, RaftRules{})
	for i, step := range []struct {
		term uint64
		sent int
	}{{refusedTerm, 3}, {refusedTerm, 0}, {1, 0}, {1, 3}} {
		request := appendOf(step.term, 5, 7)
		if err := network.AppendEntries("n1", follower, request, new(raft.AppendEntriesResponse)); err != nil || len(request.Entries) != step.sent {
			t.Errorf("append %d had %d entries, want %d (%v)", i, len(request.Entries), step.sent, err)
		}
	}
}

func TestAVoteMayTakeAsLongAsTheElection(t *testing.T) {
	t.Parallel()
	l := newLink(t, RaftRules{})
	l.leader.rules.ElectionTimeout = func() time.Duration { return 2 * raftTimeout }
	go func() {
		call := <-l.follower.Consumer()
		time.Sleep(raftTimeout + time.Second) // its syncs
		call.Respond(&raft.RequestVoteResponse{Granted: true}, nil)
	}()
	var vote raft.RequestVoteResponse
	if err := l.leader.RequestVote("follower", l.address, new(raft.RequestVoteRequest), &vote); err != nil || !vote.Granted {
		t.Errorf("the vote is %+v, %v", vote, err)
	}
}
