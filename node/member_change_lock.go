package node

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/floor"
)

// memberChanges lets a leader make one change at a time to the members, the leadership or the
// cluster version, so that what a change was checked against still holds when it is made. Raft
// has a parameter for that, but it needs the configuration's index, which GetConfiguration
// always reports as 0.
type memberChanges struct {
	floor *floor.Gate
	raft  *raft.Raft
	acts  *acts.Recorder

	consensus *consensusState
	clock     interface{ unixNow() uint64 }
	proposer  interface {
		commitEmpty(ctx context.Context) (index uint64, err error)
	}

	// Its own state.
	lock chan struct{}
	// term is the one in which the lock was last taken for a change.
	term uint64
	// unnotified are the members that were demoted in that term and have not heard of it, with the
	// log index of the demotion.
	unnotified map[raft.ServerID]uint64
	// pending says that a change of that term may still be under way: its caller has stopped waiting.
	pending bool
}

// lockUnchecked only takes the lock. Unlike lockMembers, it does not wait for anything to be committed.
func (c *memberChanges) lockUnchecked(ctx context.Context) (unlock func(), err error) {
	select {
	case c.lock <- struct{}{}:
		return func() { <-c.lock }, nil
	case <-ctx.Done():
		return nil, fmt.Errorf("%w: another change of the membership takes too long (%w)", cluster.ErrNoLeader, context.Cause(ctx))
	}
}

// lockMembers waits until this node, as leader, has applied what its predecessors committed, and
// no other change is under way.
func (c *memberChanges) lockMembers(ctx context.Context) (unlock func(), err error) {
	term, err := c.consensus.waitTermApplied(ctx)
	if err != nil {
		return nil, noLeader(err)
	}
	if unlock, err = c.lockUnchecked(ctx); err != nil {
		return nil, err
	}
	if c.term != term {
		c.term = term
		c.unnotified = map[raft.ServerID]uint64{}
		c.pending = false
	}
	if c.pending {
		_, err := c.proposer.commitEmpty(ctx)
		c.pending = err != nil
	}
	if err = c.consensus.leadsIn(term); err == nil && c.pending {
		err = fmt.Errorf("%w: an earlier change of the membership is not committed yet", cluster.ErrNoLeader)
	}
	if err != nil {
		unlock()
		return nil, err
	}
	return unlock, nil
}

// lockMember locks the members and looks one up by its name. After an error nothing is locked.
func (c *memberChanges) lockMember(ctx context.Context, name string) (server raft.Server, unlock func(), err error) {
	if unlock, err = c.lockMembers(ctx); err != nil {
		return server, nil, err
	}
	if server, err = c.consensus.memberNamed(name); err != nil {
		unlock()
		return server, nil, err
	}
	return server, unlock, nil
}

// reconfigure begins the change of the configuration that a request describes, and waits for it.
// The members are locked.
func (c *memberChanges) reconfigure(ctx context.Context, req MemberRequest, begin func() raft.IndexFuture) (index uint64, err error) {
	act, err := c.acts.Complete(callerOf(req), memberAct(req))
	if err != nil {
		return 0, err
	}
	if err := c.consensus.leadsIn(c.term); err != nil {
		return 0, err
	}
	var announced raft.Future
	if c.floor.Reached() {
		// Without BatchApplyCh, raft has taken this when Apply returns, so it precedes the change.
		// Waiting for its commit would keep the change from a leader whose quorum needs it.
		announced = c.raft.Apply(fsm.EncodeAnnounce(c.clock.unixNow(), act), timeLeft(ctx))
	}
	future := begin()
	switch err := await(ctx, future); {
	case err == nil:
		// Below the floor nothing is announced, and the node that was asked for a change keeps its act.
		if announced == nil && req.By == (assertion.Actor{}) || announced != nil && await(ctx, announced) != nil {
			c.acts.Keep(*act)
		}
		return future.Index(), nil
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return 0, noLeader(err)
	default:
		c.pending = true
		return 0, fmt.Errorf("%w: %w: ask for the members to see whether it took effect", cluster.ErrOutcomeUnknown, err)
	}
}

// rememberDemotion notes that a member has not heard of its demotion at a log index. The members are locked.
func (c *memberChanges) rememberDemotion(id raft.ServerID, index uint64) { c.unnotified[id] = index }

// forgetDemotion undoes rememberDemotion. The members are locked.
func (c *memberChanges) forgetDemotion(id raft.ServerID) { delete(c.unnotified, id) }

// unnotifiedDemotion returns what rememberDemotion has noted in this term. The members are locked.
func (c *memberChanges) unnotifiedDemotion(id raft.ServerID) (index uint64, found bool) {
	index, found = c.unnotified[id]
	return index, found
}
