package transport

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/internal/cluster"
)

// What a call fails by, in addition to the errors of the package cluster.
var (
	// ErrUnreachable means that the request certainly did not reach a handler:
	// the peer could not be dialled, refused the connection, or is not serving.
	// It may be repeated.
	ErrUnreachable = errors.New("the node cannot be reached")
	// ErrSpeaksHTTP means that the address belongs to an HTTP server. It comes
	// with ErrUnreachable.
	ErrSpeaksHTTP = errors.New("the address speaks HTTP")
	// ErrProtocol means that the peer and this node do not speak the same
	// protocol: another version, TLS against plain text, or another program. It
	// comes with ErrUnreachable when that shows before a request is sent.
	ErrProtocol = errors.New("the peer does not speak this node's protocol")
	// ErrNotLeader means that the asked node does not lead, and did nothing.
	ErrNotLeader = errors.New("the node is not the leader")
	// ErrWrongCluster means that the two nodes belong to different clusters.
	ErrWrongCluster = errors.New("the node belongs to another cluster")
	// ErrRefused means that the asked node will not do what was asked, for the
	// reason given, and did nothing.
	ErrRefused = errors.New("the node refuses the request")
	// ErrOtherMember means that another member than the one that is meant, or none of
	// this cluster, listens at the address.
	ErrOtherMember = errors.New("another member is at this address")
	// ErrTooLarge means that a request is larger than MaxBody and was not sent,
	// or that its answer was and is lost.
	ErrTooLarge = errors.New("the message is too large")
	// ErrClosed means that this transport is closed.
	ErrClosed = errors.New("the transport is closed")
	// ErrDeaf means that this transport was cut off from the other nodes
	// (SetDeaf).
	ErrDeaf = errors.New("this node has cut itself off from the others")
)

// The codes by which errors cross the wire. They are part of the protocol: one
// that is in use never changes its meaning.
const (
	CodeOutcomeUnknown = "outcome_unknown"
	CodeNotLeader      = "not_leader"
	CodeWrongCluster   = "wrong_cluster"
	CodeOverloaded     = "overloaded"
	CodeRefused        = "refused"
	CodeTooLarge       = "too_large"
	CodeNotServing     = "not_serving"
	CodeUnknownMethod  = "unknown_method"
	CodeBadRequest     = "bad_request"
	CodeNoSpace        = "no_space"
	CodeInternal       = "internal"

	// Those by which a change of the members is refused; see MemberResponse.
	CodeNoMember     = "no_member"
	CodeQuorumAtRisk = "quorum"
	CodeMembership   = "state"
)

// RemoteError is an error that another node's handler answered with. errors.Is
// finds the Err…, of this package or of cluster, that its code stands for.
type RemoteError struct {
	// Code is one of the Code… constants, or one that a newer node knows.
	Code string `cbor:"1,keyasint"`
	// Message is the remote error's text.
	Message string `cbor:"2,keyasint,omitempty"`
	// Leader is the node-to-node address of the leader, if the remote node gave
	// it; a handler does so by returning a *RemoteError.
	Leader string `cbor:"3,keyasint,omitempty"`
}

func (e *RemoteError) Error() string {
	if e.Message == "" {
		return e.Code
	}
	return e.Message
}

// Is reports whether the code stands for target.
func (e *RemoteError) Is(target error) bool {
	switch e.Code {
	case CodeNotLeader:
		return target == ErrNotLeader
	case CodeWrongCluster:
		return target == ErrWrongCluster
	case CodeOverloaded:
		return target == cluster.ErrOverloaded
	case CodeRefused, CodeUnknownMethod, CodeBadRequest:
		return target == ErrRefused
	case CodeNoSpace:
		return target == cluster.ErrDiskSpace
	case CodeTooLarge:
		return target == ErrTooLarge || target == cluster.ErrOutcomeUnknown
	case CodeNoMember:
		return target == cluster.ErrNoMember
	case CodeQuorumAtRisk:
		return target == cluster.ErrQuorumAtRisk
	case CodeMembership:
		return target == cluster.ErrMembership
	case CodeNotServing:
		return target == ErrUnreachable
	default:
		return target == cluster.ErrOutcomeUnknown
	}
}

// remoteError puts a handler's error into its wire form. Where an error is
// several things at once, the most cautious one counts.
func remoteError(err error) *RemoteError {
	is := func(targets ...error) bool {
		return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
	}
	wire, remote := &RemoteError{Code: CodeInternal, Message: err.Error()}, (*RemoteError)(nil)
	switch {
	case is(cluster.ErrOutcomeUnknown):
		wire.Code = CodeOutcomeUnknown
	case errors.As(err, &remote):
		wire.Code, wire.Leader = remote.Code, remote.Leader
	case is(ErrRefused):
		wire.Code = CodeRefused
	case is(ErrWrongCluster):
		wire.Code = CodeWrongCluster
	case is(cluster.ErrNoMember):
		wire.Code = CodeNoMember
	case is(cluster.ErrQuorumAtRisk):
		wire.Code = CodeQuorumAtRisk
	case is(cluster.ErrMembership):
		wire.Code = CodeMembership
	case is(cluster.ErrOverloaded):
		wire.Code = CodeOverloaded
	case is(cluster.ErrDiskSpace):
		wire.Code = CodeNoSpace
	case is(ErrNotLeader, cluster.ErrNoLeader, cluster.ErrStopping, cluster.ErrDisk, cluster.ErrDiverged): // another node can do it
		wire.Code = CodeNotLeader
	case is(ErrTooLarge):
		wire.Code = CodeTooLarge
	case is(context.DeadlineExceeded, context.Canceled):
		wire.Code = CodeOutcomeUnknown
	}
	return wire
}

func unreachable(addr string, cause error) error {
	return fmt.Errorf("%w: %s: %w", ErrUnreachable, addr, cause)
}

// unanswered is a request that was sent, or begun to be sent, and got no answer: a
// cluster.ErrOutcomeUnknown.
type unanswered struct {
	addr  string
	cause error
}

func (u unanswered) Error() string {
	return fmt.Sprintf("the request was sent and its outcome is unknown: %s: %v", u.addr, u.cause)
}

func (u unanswered) Unwrap() []error { return []error{cluster.ErrOutcomeUnknown, u.cause} }
