package cluster

import (
	"errors"
	"fmt"
)

// Why a write was not stored, or may not have been. Except after
// ErrOutcomeUnknown, nothing was.
var (
	// ErrOutcomeUnknown means that a write was proposed and its outcome did not
	// come back. It may or may not take effect. Repeating the same entries is
	// safe: one that is there already answers as existing.
	ErrOutcomeUnknown = errors.New("the outcome of the write is unknown")
	// ErrOverloaded means that too much waits already.
	ErrOverloaded = errors.New("the request cannot be taken at the moment")
	// ErrFormat means that members of the cluster may not understand the entry yet.
	ErrFormat = errors.New("the cluster does not take such entries until its command format is raised")
	// ErrDiskSpace means that too little is free on the disks for further writes.
	ErrDiskSpace = errors.New("too little disk space is free for writes")
)

// Why a node can neither write nor read. Other nodes may.
var (
	// ErrNoLeader means that no leader could be reached in time.
	ErrNoLeader = errors.New("the cluster has no leader at the moment")
	// ErrStopping means that the node is shutting down.
	ErrStopping = errors.New("the node is stopping")
	// ErrDisk means that the disk of the node's data directory hangs or fails.
	ErrDisk = errors.New("the disk of the node is in trouble")
	// ErrRemoved means that the node was removed from the cluster.
	ErrRemoved = errors.New("this node was removed from the cluster")
	// ErrDiverged means that the node has another history than the cluster. It
	// serves nothing until it is rebuilt from the others.
	ErrDiverged = errors.New("this node has another history than the cluster")
	// ErrFailed means that the node's state is damaged.
	ErrFailed = errors.New("the node has failed")
)

// Why a read was not answered.
var (
	// ErrRecovering means that what the node has applied may be older than what it
	// has served.
	ErrRecovering = errors.New("this node is recovering, and answers when it has caught up, which it does by itself")
	// ErrTooStale means that a bounded read could not be served: the node's last
	// proof of freshness is older than allowed and a new one could not be had.
	ErrTooStale = errors.New("the node cannot prove that its data is fresh enough")
	// ErrBehind means that the node is cut off from the leader or far behind it, so that a read
	// which needs a read index would wait in vain.
	ErrBehind = errors.New("this node is behind")
	// ErrMinIndex means that the node did not apply the wanted log index in time.
	ErrMinIndex = errors.New("the node has not applied the wanted log index yet")
	// ErrMinIndexBeyondLog is an ErrMinIndex for an index that no node has, because
	// the cluster's log is shorter.
	ErrMinIndexBeyondLog = fmt.Errorf("%w, and neither has any other node", ErrMinIndex)
	// ErrNotInLog means that a request names a log index that this cluster does not have: one beyond the end
	// of its log, or in a Gap.
	ErrNotInLog = errors.New("the log index is from another cluster, or from before a restore")
	// ErrFutureState means that the read asks for a state that lies ahead.
	ErrFutureState = errors.New("that state lies in the future")
	// ErrLogAhead means that the read goes by a commit time that a wrong clock has made meaningless.
	ErrLogAhead = errors.New("the log's time is ahead of the clock")
	// ErrNotFound means that what is asked for is not there.
	ErrNotFound = errors.New("not found")
	// ErrErased means that an administrator has erased it. It is an ErrNotFound.
	ErrErased error = erased{}
	// ErrBadCursor means that a cursor was not made for this query.
	ErrBadCursor = errors.New("the cursor is not one of this query")
)

type erased struct{}

func (erased) Error() string { return "erased by an administrator" }
func (erased) Unwrap() error { return ErrNotFound }

// Why the members were not changed.
var (
	// ErrNoMember means that no node of that name is a member.
	ErrNoMember = errors.New("the cluster has no such member")
	// ErrQuorumAtRisk means that the change would leave no majority of voters that
	// answer and keep up, or no voter at all.
	ErrQuorumAtRisk = errors.New("the change would lose the quorum")
	// ErrMembership means that the change does not fit the state of the cluster,
	// for the reason given.
	ErrMembership = errors.New("the change does not fit the state of the cluster")
)

// Why there is no backup of the log.
var (
	// ErrLogGap means that the node's log does not reach back, or not in the same
	// history, to the end of the backup before.
	ErrLogGap = errors.New("the log does not continue that backup")
	// ErrLogUnchanged means that the log holds nothing after the backup before.
	ErrLogUnchanged = errors.New("there is nothing new in the log")
)
