package transport

import (
	"errors"
	"io"
	"net"
	"os"

	"github.com/hashicorp/raft"
)

// RequestVote implements raft.Transport.
func (r *RaftTransport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	network := r.NetworkTransport
	if r.rules.ElectionTimeout != nil && r.rules.ElectionTimeout() > raftTimeout {
		network = r.bulk // a voter with a slow disk takes several syncs, and says meanwhile that it is busy
	}
	return r.askVoter(id, args, func() error { return network.RequestVote(id, r.to(id, target), args, resp) })
}

// RequestPreVote implements raft.WithPreVote.
func (r *RaftTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return r.askVoter(id, args, func() error { return r.NetworkTransport.RequestPreVote(id, r.to(id, target), args, resp) })
}

// askVoter sends a request for a vote if the rules allow it, and again if its connection was broken. A pooled
// connection to a voter that has restarted fails only when it is next used, and raft asks only once in an
// election. Each failure takes one connection out of the pool, so the last attempt has a new one.
//
// A request that arrives twice does no harm, since a member votes once in a term.
func (r *RaftTransport) askVoter(voter raft.ServerID, request any, send func() error) error {
	if r.rules.Say != nil {
		if err := r.rules.Say(voter, request); err != nil {
			return err
		}
	}

	for range raftPool {
		if err := send(); !connectionBroke(err) {
			return err
		}
	}
	return send()
}

// codecError is an error of raft's encoder or decoder, whose cause errors.Is does not see.
type codecError interface {
	error
	Cause() error
}

// connectionBroke tells whether one of raft's requests has failed because an open connection had ended, and not
// because the peer refused it, was too slow or could not be dialled.
func connectionBroke(err error) bool {
	if wrapped, ok := errors.AsType[codecError](err); ok {
		err = wrapped.Cause()
	}
	if errors.Is(err, ErrUnreachable) || errors.Is(err, os.ErrDeadlineExceeded) {
		return false
	}

	_, ofSocket := errors.AsType[*net.OpError](err)
	return ofSocket || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
