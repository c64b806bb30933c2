package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
)

// proposer appends commands to the log of a leader.
//
// A command is reported as done only after raft has committed its entry, the leader has synced it, and the
// leader's state machine has returned its outcome.
type proposer struct {
	*nodeInfo
	fsm  *fsm.FSM
	raft *raft.Raft

	clock interface{ unixNow() uint64 }
}

// proposeGroup writes one group to the log as its leader.
func (p *proposer) proposeGroup(ctx context.Context, records [][]byte) (writeReply, error) {
	response, err := p.propose(ctx, fsm.EncodeWrite(p.fsm.Format(), p.clock.unixNow(), records))
	if err != nil {
		return writeReply{}, err
	}
	if len(response.Results) != len(records) {
		return writeReply{}, fmt.Errorf("%w: entry %d holds %d outcomes for %d entries", cluster.ErrOutcomeUnknown, response.Index, len(response.Results), len(records))
	}
	return writeReply{index: response.Index, results: response.Results}, nil
}

// propose appends one command and waits until the FSM has applied it, ctx
// ends, or leadership is lost. ErrNoLeader means that it was not appended.
func (p *proposer) propose(ctx context.Context, command []byte) (*fsm.Response, error) {
	future := p.raft.Apply(command, timeLeft(ctx))
	if err := await(ctx, future); err != nil {
		return nil, proposalError(err)
	}
	answer := noteCommitted(ctx, future.Response())
	response, ok := answer.(*fsm.Response)
	if !ok {
		return nil, fmt.Errorf("%w: the FSM answered %T", cluster.ErrOutcomeUnknown, answer)
	}
	if response.Err != nil {
		return nil, fmt.Errorf("%w: %w", cluster.ErrOutcomeUnknown, response.Err)
	}
	return response, nil
}

// commitEmpty commits an entry that changes no record, and returns its index. Success proves that
// this node led when the entry was committed, and that it has applied everything before it.
func (p *proposer) commitEmpty(ctx context.Context) (index uint64, err error) {
	response, err := p.propose(ctx, fsm.EncodeTermStart(p.clock.unixNow(), p.id))
	if err != nil {
		return 0, err
	}
	return response.Index, nil
}

// timeLeft is how long raft may take to accept a command; 0 is as long as it
// likes.
func timeLeft(ctx context.Context) time.Duration {
	deadline, ok := ctx.Deadline()
	if !ok {
		return 0
	}
	return max(time.Until(deadline), time.Millisecond)
}

// proposalError sorts raft's answers into "was not appended" and "cannot be
// known".
func proposalError(err error) error {
	switch {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress), errors.Is(err, raft.ErrEnqueueTimeout):
		return fmt.Errorf("%w: %w", cluster.ErrNoLeader, err)
	default:
		return fmt.Errorf("%w: %w", cluster.ErrOutcomeUnknown, err)
	}
}

// await waits for a raft future or the end of ctx, whichever comes first. A
// future may never resolve while there is no quorum (hashicorp/raft issue
// 498); the goroutine that keeps waiting ends at the latest when raft shuts
// down.
func await(ctx context.Context, future raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- future.Error() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
