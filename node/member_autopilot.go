package node

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// autopilotInterval bounds how long the leader takes to notice that a non-voter
// has become stable; with a shorter stabilization time it looks more often.
const autopilotInterval = time.Second

// readReplica is the type of a member that never becomes a voter.
const readReplica autopilot.NodeType = "read-replica"

// autopilotDelegate tells raft-autopilot what this leader knows, for one term, and decides
// with it. A member is dead from when both raft and gossip had lost it, and not longer than this
// node leads: a new leader has not watched it before.
type autopilotDelegate struct {
	autopilot.StablePromoter
	n     *Node
	began time.Time
	run   *autopilot.Autopilot
}

// runAutopilot promotes and removes members for as long as ctx lasts, which is
// that of a term.
func (n *Node) runAutopilot(ctx context.Context) {
	if ctx.Err() != nil || !n.leads() {
		return
	}
	p := &autopilotDelegate{n: n, began: time.Now()}
	interval := min(autopilotInterval, n.cfg.Stabilization/4)
	p.run = autopilot.New(guardedRaft{n.raft, n}, p, autopilot.WithPromoter(p), autopilot.WithLogger(raftLogger(n.log)),
		autopilot.WithUpdateInterval(interval), autopilot.WithReconcileInterval(interval))
	p.run.Start(ctx)
	n.autopilotDelegate.Store(p)
	<-ctx.Done()
	n.autopilotDelegate.CompareAndSwap(p, nil)
	<-p.run.Stop()
}

// AutopilotConfig implements autopilot.ApplicationIntegration.
func (p *autopilotDelegate) AutopilotConfig() *autopilot.Config {
	return &autopilot.Config{
		CleanupDeadServers: p.n.cfg.DeadAfter > 0, LastContactThreshold: p.n.contactLimit(), MaxTrailingLogs: math.MaxInt64,
		MinQuorum: uint(p.n.cfg.MinQuorum), ServerStabilizationTime: p.n.cfg.Stabilization,
	}
}

// NotifyState implements autopilot.ApplicationIntegration; the state is read
// where it is asked for.
func (p *autopilotDelegate) NotifyState(*autopilot.State) {}

// FetchServerStats implements autopilot.ApplicationIntegration. The library would judge a member
// by log entries. It is given this leader's verdict instead: a member is in the leader's term if
// it is healthy, and otherwise in none.
func (p *autopilotDelegate) FetchServerStats(context.Context, map[raft.ServerID]*autopilot.Server) map[raft.ServerID]*autopilot.ServerStats {
	stats := map[raft.ServerID]*autopilot.ServerStats{}
	for _, m := range p.n.membersHealth() {
		verdict := &autopilot.ServerStats{}
		if m.Problem(p.n.lag.limit) == "" {
			verdict.LastTerm, verdict.LastIndex = p.n.raft.CurrentTerm(), p.n.raft.LastIndex()
		}
		stats[raft.ServerID(m.id)] = verdict
	}
	return stats
}

// KnownServers implements autopilot.ApplicationIntegration: all members, so that
// none is taken for one that the node does not know.
func (p *autopilotDelegate) KnownServers() map[raft.ServerID]*autopilot.Server {
	seen := p.n.gossipByID()
	known := map[raft.ServerID]*autopilot.Server{}
	for _, s := range p.n.servers() {
		id := string(s.ID)
		known[s.ID] = &autopilot.Server{
			ID: s.ID, Name: identity.NameOf(id), Address: s.Address, NodeStatus: nodeStatus(p.n.answersHeartbeats(id), seen[id]), NodeType: p.nodeType(id, seen), Version: seen[id].Version,
			RaftVersion: int(raft.ProtocolVersionMax), IsLeader: id == p.n.member,
		}
	}
	return known
}

func nodeStatus(answers bool, seen gossip.Member) autopilot.NodeStatus {
	switch {
	case answers:
		return autopilot.NodeAlive
	case seen.State == gossip.Left:
		return autopilot.NodeLeft
	default:
		return autopilot.NodeFailed
	}
}

func (p *autopilotDelegate) nodeType(id string, seen map[string]gossip.Member) autopilot.NodeType {
	says := seen[id].NonVoter
	if id == p.n.member {
		says = p.n.nonVoter()
	}
	if says {
		return readReplica
	}
	return autopilot.NodeVoter
}

// GetNodeTypes implements autopilot.Promoter.
func (p *autopilotDelegate) GetNodeTypes(_ *autopilot.Config, s *autopilot.State) map[raft.ServerID]autopilot.NodeType {
	seen, types := p.n.gossipByID(), map[raft.ServerID]autopilot.NodeType{}
	for id := range s.Servers {
		types[id] = p.nodeType(string(id), seen)
	}
	return types
}

// CalculatePromotionsAndDemotions implements autopilot.Promoter: a non-voter that
// has been healthy for the stabilization time, with space on its disk, becomes a voter, also right after
// an election, where the library would not wait. A voter that was started as a
// non-voter becomes one, if it answers and the rest keeps a quorum.
func (p *autopilotDelegate) CalculatePromotionsAndDemotions(c *autopilot.Config, s *autopilot.State) (changes autopilot.RaftChanges) {
	now, members := time.Now(), p.n.memberStates()
	for id, server := range s.Servers {
		replica := server.Server.NodeType == readReplica
		switch {
		case server.State == autopilot.RaftNonVoter && !replica && server.Health.IsStable(now, c.ServerStabilizationTime):
			changes.Promotions = append(changes.Promotions, id)
		case server.State == autopilot.RaftVoter && replica && p.n.answersHeartbeats(string(id)) && quorumGuard(withSuffrage(members, string(id), false), "demoting", false) == nil:
			changes.Demotions = append(changes.Demotions, id)
			members = withSuffrage(members, string(id), false)
		}
	}
	return changes
}

// FilterFailedServerRemovals implements autopilot.Promoter: what has been dead
// for long enough. A member that gossip never saw may be removed only by an
// operator.
func (p *autopilotDelegate) FilterFailedServerRemovals(_ *autopilot.Config, _ *autopilot.State, failed *autopilot.FailedServers) *autopilot.FailedServers {
	seen := p.n.gossipByID()
	long := func(servers []*autopilot.Server) (dead []*autopilot.Server) {
		for _, s := range servers {
			m, known := seen[string(s.ID)]
			since := slices.MaxFunc([]time.Time{m.Since, p.began, p.n.roster.LastAnswer(string(s.ID))}, time.Time.Compare)
			if known && m.State != gossip.Alive && time.Since(since) >= p.n.cfg.DeadAfter {
				dead = append(dead, s)
			}
		}
		return dead
	}
	return &autopilot.FailedServers{FailedNonVoters: long(failed.FailedNonVoters), FailedVoters: long(failed.FailedVoters)}
}

// RemoveFailedServer implements autopilot.ApplicationIntegration. It is called
// from a goroutine that watchLeader waits for, one of the node's loops.
func (p *autopilotDelegate) RemoveFailedServer(s *autopilot.Server) {
	n := p.n
	n.loops.Go(func() {
		ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout)
		defer cancel()
		id := identity.NameOf(s.ID)
		if _, err := n.removeMember(ctx, s.ID, MemberRequest{Action: transport.ActionRemove, NodeID: id}); err != nil {
			n.log.Warn("a dead node was not removed", "node", id, "error", err)
			return
		}
		n.log.Warn("a dead node was removed from the cluster; if it comes back it says so, and how it is added anew", "node", id, "dead_after", n.cfg.DeadAfter.String())
	})
}

// autopilotReport is this leader's verdict on the cluster at this moment.
func (n *Node) autopilotReport() (MemberResponse, error) {
	p := n.autopilotDelegate.Load()
	if p == nil {
		return MemberResponse{}, fmt.Errorf("%w: the new leader is not at work yet", cluster.ErrNoLeader)
	}
	state, seen, heard := p.run.GetState(), n.gossipByID(), n.reports()
	out := &Autopilot{Leader: n.id, Stabilization: int64(n.cfg.Stabilization), DeadAfter: int64(n.cfg.DeadAfter), MinQuorum: n.cfg.MinQuorum}
	var members []health.Member
	for _, m := range n.membersHealth() {
		members = append(members, m.Member)
		server := transport.AutopilotServer{
			NodeID: identity.NameOf(m.id), Suffrage: suffrage(m.Voter), Status: string(nodeStatus(m.Answers, seen[m.id])),
			Healthy: m.Problem(n.lag.limit) == "", NonVoter: p.nodeType(m.id, seen) == readReplica,
			StableSince: time.Now().Unix(), LastIndex: heard[m.id].index,
		}
		if last, ok := state.Servers[raft.ServerID(m.id)]; ok && last.Health.Healthy == server.Healthy {
			server.StableSince = last.Health.StableSince.Unix()
		}
		if m.id == n.member {
			server.LastIndex = n.raft.LastIndex()
		} else {
			server.LastContact = int64(min(time.Since(n.roster.LastAnswer(m.id)), time.Since(p.began)))
		}
		out.Servers = append(out.Servers, server)
	}
	out.Healthy, out.FailureTolerance = health.Judge(members, n.lag.limit)
	return MemberResponse{NodeID: n.id, Index: n.fsm.AppliedIndex(), Autopilot: out}, nil
}
