package transport

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// This file is the way of other members' requests to raft. All of them go to raft's main loop,
// which alone may change the term and the state.

// Consumer implements raft.Transport. The channel has no buffer, so a send to it completes
// only when the main loop has finished the request before.
func (r *RaftTransport) Consumer() <-chan raft.RPC { return r.requests }

// SetHeartbeatHandler implements raft.Transport, and ignores the handler. Raft's handler runs
// concurrently with the main loop and changes the term there. A candidate then counts the late votes of
// its old term for the new one, which gives that term two leaders (hashicorp/raft issue 695).
// Even a heartbeat of the current term races with the main loop.
func (*RaftTransport) SetHeartbeatHandler(func(raft.RPC)) {}

// relay passes every request except heartbeats on to the main loop.
func (r *RaftTransport) relay() {
	for {
		select {
		case call := <-r.NetworkTransport.Consumer():
			r.pass(call)
		case <-r.done:
			return
		}
	}
}

func (r *RaftTransport) pass(call raft.RPC) {
	switch request := call.Command.(type) {
	case *raft.AppendEntriesRequest:
		capCommitIndex(request)
	case *raft.InstallSnapshotRequest:
		// A snapshot replaces the log, so Hear must not judge it while the main loop still
		// works on an earlier request, nor a later request while the snapshot is installed. Once
		// the loop has taken a heartbeat it has finished what came before. The first heartbeat
		// also makes a candidate a follower, which would otherwise go on with its election
		// under the snapshot's configuration and the quorum of the old one.
		heartbeat := func() { r.pass(ownCall(&raft.AppendEntriesRequest{RPCHeader: request.RPCHeader, Term: request.Term})) }
		heartbeat()
		defer heartbeat()
	}
	if !r.answered(call) {
		r.deliver(call)
	}
}

// capCommitIndex limits an append's commit index to its last entry, as figure 2 of the Raft
// paper does. hashicorp/raft commits up to the end of the follower's log instead, and so
// applies entries of an earlier leader that this append has not compared yet.
func capCommitIndex(request *raft.AppendEntriesRequest) {
	request.LeaderCommitIndex = min(request.LeaderCommitIndex, request.PrevLogEntry+uint64(len(request.Entries)))
}

// heartbeats holds what the transport knows of the heartbeats that it has answered itself.
type heartbeats struct {
	// kept has the newest one, until the main loop takes it.
	kept       chan raft.RPC
	answeredAt atomic.Pointer[time.Time]
}

// hearHeartbeat passes a heartbeat to the main loop. That may be busy with a sync or a snapshot
// for longer than the leader's lease. If so, and if the heartbeat is of this node's term, the
// transport answers it and keeps it for the loop. Such an answer only tells the leader that
// this node is alive: the term may change at the same moment, so reads must not rely on it.
func (r *RaftTransport) hearHeartbeat(call raft.RPC) {
	if r.answered(call) || r.offer(call) {
		return
	}
	request, ok := call.Command.(*raft.AppendEntriesRequest)
	if !ok || r.rules.Term == nil || request.Term != r.rules.Term() {
		r.deliver(call)
		return
	}
	r.heartbeats.keep(ownCall(request))
	call.Respond(&raft.AppendEntriesResponse{RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}, Term: request.Term, Success: true}, nil)
}

func (h *heartbeats) keep(call raft.RPC) {
	now := time.Now()
	h.answeredAt.Store(&now)
	for {
		select {
		case h.kept <- call:
			return
		case <-h.kept: // an older one
		}
	}
}

// relayKeptHeartbeats offers the newest kept heartbeat to the main loop until that takes it.
func (r *RaftTransport) relayKeptHeartbeats() {
	var newest raft.RPC
	var loop chan<- raft.RPC // nil while no heartbeat is kept
	for {
		select {
		case newest = <-r.heartbeats.kept:
			loop = r.requests
		case loop <- newest:
			loop = nil
		case <-r.done:
			return
		}
	}
}

// LastHeartbeat is when the transport last answered a heartbeat because raft was busy. Raft's
// own LastContact does not advance during that time.
func (r *RaftTransport) LastHeartbeat() time.Time {
	if at := r.heartbeats.answeredAt.Load(); at != nil {
		return *at
	}
	return time.Time{}
}

func (r *RaftTransport) answered(call raft.RPC) bool {
	return r.rules.Hear != nil && r.rules.Hear(call)
}

// deliver waits until the main loop takes a request, or the transport is closed.
func (r *RaftTransport) deliver(call raft.RPC) {
	select {
	case r.requests <- call:
	case <-r.done:
	}
}

// offer gives a request to the main loop if that is idle.
func (r *RaftTransport) offer(call raft.RPC) (taken bool) {
	select {
	case r.requests <- call:
		return true
	default:
		return false
	}
}

// ownCall is a request whose answer nobody waits for.
func ownCall(request any) raft.RPC {
	return raft.RPC{Command: request, RespChan: make(chan raft.RPCResponse, 1)}
}

// RefuseRaft answers a request with an error.
func RefuseRaft(call raft.RPC, err error) {
	if call.Reader == nil {
		call.Respond(nil, err)
		return
	}
	go func() { // a snapshot must be read to its end, or the connection is out of step
		_, _ = io.Copy(io.Discard, call.Reader)
		call.Respond(nil, err)
	}()
}

// EnterTerm makes this node's raft enter a term, if it is in a lower one, without a
// vote in it. Nothing of raft's does that but a message of somebody in that term: a
// candidate with an empty log, who gets no vote of a member that has entries.
func (r *RaftTransport) EnterTerm(ctx context.Context, term uint64) error {
	answer := make(chan raft.RPCResponse, 1)
	ask := raft.RPC{RespChan: answer, Command: &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax}, Term: term, LeadershipTransfer: true,
	}}
	select {
	case r.requests <- ask:
	case <-ctx.Done():
		return fmt.Errorf("enter term %d: %w", term, context.Cause(ctx))
	}
	select {
	case got := <-answer:
		if vote, ok := got.Response.(*raft.RequestVoteResponse); got.Error != nil || !ok || vote.Term < term {
			return fmt.Errorf("enter term %d: raft answers %+v (%w)", term, got.Response, got.Error)
		}
		return nil
	case <-ctx.Done():
		return fmt.Errorf("enter term %d: %w", term, context.Cause(ctx))
	}
}

// NoteCommit tells this node's raft that an entry of a leader's term is committed, by the empty
// append that the leader will send anyway. Raft checks the term and its own log as for any
// append. If raft is busy, the note is dropped: it is probably storing a newer append.
func (r *RaftTransport) NoteCommit(leader raft.Server, term, index uint64) {
	call := ownCall(&raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(leader.ID), Addr: r.EncodePeer(leader.ID, leader.Address)},
		Term:      term, PrevLogEntry: index, PrevLogTerm: term, LeaderCommitIndex: index,
	})
	if !r.answered(call) {
		r.offer(call)
	}
}
