package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// commitGroup is the batcher's commit: it brings one group to the leader,
// wherever that is, and waits for the outcome.
func (n *Node) commitGroup(group []*writeRequest) writeReply {
	// A group gives up before its requests do, so that they learn whether it was
	// proposed. Only the transfer of a large record goes on, for the caller's next attempt.
	patience := n.cfg.WriteTimeout - n.cfg.WriteTimeout/5
	ctx, cancel := context.WithTimeout(n.ctx, timeToCommit(bytesIn(group), patience))
	defer cancel()
	ctx, unguard := n.disk.Guard(ctx)
	defer unguard()
	claims := recordsIn(group)
	n.metrics.batchClaims.Observe(float64(claims))
	ctx, span := n.groupSpan(ctx, group, claims)
	start := time.Now()
	reply := n.proposeOrForward(ctx, group, start.Add(patience))
	endSpan(span, reply.err)
	if reply.err == nil {
		n.metrics.commitSeconds.Observe(time.Since(start).Seconds())
	}
	return reply
}

// proposeOrForward proposes here or forwards, and repeats only while it is certain that
// nothing was proposed. It makes no new attempt after lastAttempt.
func (n *Node) proposeOrForward(ctx context.Context, group []*writeRequest, lastAttempt time.Time) writeReply {
	for {
		changed := n.leaderWatch.changed()
		wanted, records := stillWanted(group)
		if len(wanted) == 0 {
			return writeReply{err: errAbandoned}
		}
		reply, err := n.tryProposeOrForward(ctx, wanted, records)
		if err == nil {
			return reply
		}
		if !errors.Is(err, cluster.ErrNoLeader) {
			return writeReply{err: err}
		}
		// The leader is unknown, gone or changing: wait for news of it.
		if !awaitLeaderChange(ctx, changed) || time.Now().After(lastAttempt) {
			return writeReply{err: err}
		}
	}
}

// tryProposeOrForward tries once. Its error is ErrNoLeader exactly if the group was
// certainly not proposed and may be tried again.
func (n *Node) tryProposeOrForward(ctx context.Context, group []*writeRequest, records [][]byte) (writeReply, error) {
	if err := errors.Join(n.checkServing(), n.disk.Err()); err != nil {
		return writeReply{}, err
	}
	if n.raft.State() == raft.Leader {
		return n.proposeGroup(ctx, records)
	}
	address, id, found := n.leadsAt()
	if !found {
		return writeReply{}, cluster.ErrNoLeader
	}
	leader := identity.NameOf(id)
	callers := traceForwarding(ctx, group, leader)
	ctx, done := n.whileLeads(ctx, id)
	defer done()
	response, err := n.client.Forward(ctx, address, transport.ForwardRequest{
		ClusterID: n.ClusterID(), Callers: callers, Records: records,
	})
	switch {
	case err == nil:
	case errors.Is(err, transport.ErrNotLeader), errors.Is(err, transport.ErrUnreachable):
		return writeReply{}, fmt.Errorf("%w: forward to %s: %w", cluster.ErrNoLeader, leader, err)
	default:
		return writeReply{}, fmt.Errorf("%w (at the leader %s)", err, leader)
	}
	if len(response.Results) != len(records) {
		return writeReply{}, fmt.Errorf("%w: the leader %s answered %d outcomes for %d entries", cluster.ErrOutcomeUnknown, leader, len(response.Results), len(records))
	}
	n.metrics.forwarded.Add(float64(len(records)))
	return writeReply{index: response.Index, results: response.Results}, nil
}
