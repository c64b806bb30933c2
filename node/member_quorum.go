package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/quorum"
	"github.com/stemedb/stemedb/node/syncspeed"
)

// proofTimeout is how long the voters have to show that they store a new log entry. Slow disks get the time
// of two syncs more, one for the leader and one for the voter.
const proofTimeout = 3 * time.Second

// quorumGuard gathers the facts by which package quorum judges a change of the voters.
//
// Heartbeats and reports are not enough. A member that has just frozen counts as answering for two more seconds,
// and one that lacks a large write counts as healthy for eight. So the leader also appends an empty entry, and asks
// the voters until they have it. It asks with a hello, which members of every version answer with the end of their log.
type quorumGuard struct {
	*nodeInfo
	ownSyncs *syncspeed.Meter

	consensus *consensusState
	peers     *peerDirectory
	health    interface{ quorumMembers() []quorum.Member }
	proposer  interface {
		commitEmpty(ctx context.Context) (index uint64, err error)
	}
}

// check refuses a change that would cost the majority. It waits some seconds for voters that the
// change needs. The members are locked.
func (g *quorumGuard) check(ctx context.Context, change quorum.Change) error {
	if change.ID == g.member && !change.Voter {
		return g.checkOwnVote(change)
	}

	err := g.awaitReports(ctx, change)
	if err == nil {
		err = g.awaitProofs(ctx, change)
	}

	if err != nil && !g.consensus.leads() { // the next leader may judge otherwise
		return fmt.Errorf("%w: %w", cluster.ErrNoLeader, g.consensus.notLeader())
	}

	return err
}

// checkOwnVote refuses that the leader takes its own vote away, unless it is forced.
func (g *quorumGuard) checkOwnVote(change quorum.Change) error {
	err := quorum.CheckContact(g.health.quorumMembers(), change)
	if err != nil || change.Force {
		return err
	}

	return fmt.Errorf("%w: %s leads: transfer the leadership first", cluster.ErrMembership, g.id)
}

// awaitReports gives the voters time to report that they keep up. A new leader has not heard from all of them yet.
func (g *quorumGuard) awaitReports(ctx context.Context, change quorum.Change) error {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	for {
		err := quorum.Check(g.health.quorumMembers(), change)
		if err == nil || !g.tick(ctx) {
			return err
		}
	}
}

// voterProof is what a voter has shown when it was asked. The problem is empty once it has the new entry.
type voterProof struct{ id, problem string }

// awaitProofs appends an entry, and returns as soon as enough voters have stored it.
func (g *quorumGuard) awaitProofs(ctx context.Context, change quorum.Change) error {
	problems := map[string]string{}
	for _, m := range change.After(g.health.quorumMembers()) {
		if m.Voter && !m.Leader {
			problems[m.ID] = health.Unreachable // until it answers
		}
	}

	if err := g.checkWith(problems, change); err == nil { // the change depends on no other voter
		return nil
	}

	var asking sync.WaitGroup
	defer asking.Wait()

	ctx, cancel := context.WithTimeout(ctx, proofTimeout+2*g.ownSyncs.Typical(time.Now()))
	defer cancel()

	// The entry need not be committed, because the change may be what gives the cluster a majority again.
	index := g.consensus.LastIndex() + 1
	asking.Go(func() { _, _ = g.proposer.commitEmpty(ctx) })

	proofs := make(chan voterProof)
	for _, server := range g.consensus.servers() {
		if _, needed := problems[string(server.ID)]; needed {
			asking.Go(func() { g.askUntilStored(ctx, server, index, proofs) })
		}
	}

	for {
		select {
		case proof := <-proofs:
			problems[proof.id] = proof.problem
		case <-ctx.Done():
		}

		err := g.checkWith(problems, change)
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// checkWith applies the rule to the newest reports, and to the problems that asking has shown.
func (g *quorumGuard) checkWith(problems map[string]string, change quorum.Change) error {
	members := g.health.quorumMembers()
	for i, m := range members {
		if m.Problem == "" {
			members[i].Problem = problems[m.ID]
		}
	}

	return quorum.Check(members, change)
}

// askUntilStored keeps asking a voter whether its log has reached an index, and passes on each answer.
func (g *quorumGuard) askUntilStored(ctx context.Context, server raft.Server, index uint64, proofs chan<- voterProof) {
	for {
		problem := g.ask(ctx, server, index)
		if ctx.Err() != nil {
			return
		}

		select {
		case proofs <- voterProof{id: string(server.ID), problem: problem}:
		case <-ctx.Done():
			return
		}

		if problem == "" || timing.Sleep(ctx, routeRetry) != nil {
			return
		}
	}
}

// ask says why a voter could not acknowledge the entry at an index now, or "" if it has stored it.
func (g *quorumGuard) ask(ctx context.Context, server raft.Server, index uint64) (problem string) {
	asked := time.Now()

	hello, err := g.peers.greetMember(ctx, server, g.peers.addressOf(server))
	switch {
	case err != nil:
		return health.Unreachable
	case time.Since(asked) > g.cfg.LeaderLease: // a leader that depended on it would keep stepping down
		return "takes longer to answer than raft-leader-lease"
	case hello.LastLog < index:
		return health.Behind
	default:
		return ""
	}
}
