package node

import (
	"context"
	"fmt"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	autopilot "github.com/hashicorp/raft-autopilot"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/quorum"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// autopilotInterval bounds how long the leader takes to notice that a non-voter
// has become stable; with a shorter stabilization time it looks more often.
const autopilotInterval = time.Second

// readReplica is the type of a member that never becomes a voter.
const readReplica autopilot.NodeType = "read-replica"

// autopilotRunner runs raft-autopilot while this node leads, which promotes stable non-voters and removes dead
// members.
type autopilotRunner struct {
	*nodeInfo
	fsm    *fsm.FSM
	roster *health.Roster

	consensus *consensusState
	peers     *peerDirectory
	identity  interface{ nonVoter() bool }
	health    interface {
		membersHealth() []memberHealth
		quorumMembers() []quorum.Member
	}
	membership interface {
		guardedRaft() autopilot.Raft
		removeMember(ctx context.Context, id raft.ServerID, req MemberRequest) (MemberResponse, error)
	}

	// Its own state.
	autopilotDelegate atomic.Pointer[autopilotDelegate] // while this node leads
}

// autopilotDelegate tells raft-autopilot what this leader knows, for one term, and decides
// with it. A member is dead from when both raft and gossip had lost it, and not longer than this
// node leads: a new leader has not watched it before.
type autopilotDelegate struct {
	autopilot.StablePromoter
	*autopilotRunner

	began    time.Time
	run      *autopilot.Autopilot
	removals sync.WaitGroup
}

// runAutopilot promotes and removes members for as long as ctx lasts, which is
// that of a term.
func (a *autopilotRunner) runAutopilot(ctx context.Context) {
	if ctx.Err() != nil || !a.consensus.leads() {
		return
	}
	p := &autopilotDelegate{autopilotRunner: a, began: time.Now()}
	interval := min(autopilotInterval, a.cfg.Stabilization/4)
	p.run = autopilot.New(a.membership.guardedRaft(), p, autopilot.WithPromoter(p), autopilot.WithLogger(raftLogger(a.log)),
		autopilot.WithUpdateInterval(interval), autopilot.WithReconcileInterval(interval))
	p.run.Start(ctx)
	a.autopilotDelegate.Store(p)
	<-ctx.Done()
	a.autopilotDelegate.CompareAndSwap(p, nil)
	<-p.run.Stop()
	p.removals.Wait()
}

// AutopilotConfig implements autopilot.ApplicationIntegration.
func (p *autopilotDelegate) AutopilotConfig() *autopilot.Config {
	return &autopilot.Config{
		CleanupDeadServers: p.cfg.DeadAfter > 0, LastContactThreshold: p.contactLimit(), MaxTrailingLogs: math.MaxInt64,
		MinQuorum: uint(p.cfg.MinQuorum), ServerStabilizationTime: p.cfg.Stabilization,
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
	for _, m := range p.health.membersHealth() {
		verdict := &autopilot.ServerStats{}
		if m.Problem(p.lagLimit()) == "" {
			verdict.LastTerm = p.consensus.CurrentTerm()
			verdict.LastIndex = p.consensus.LastIndex()
		}
		stats[raft.ServerID(m.id)] = verdict
	}
	return stats
}

// KnownServers implements autopilot.ApplicationIntegration: all members, so that
// none is taken for one that the node does not know.
func (p *autopilotDelegate) KnownServers() map[raft.ServerID]*autopilot.Server {
	seen := p.peers.gossipByID()
	known := map[raft.ServerID]*autopilot.Server{}
	for _, s := range p.consensus.servers() {
		id := string(s.ID)
		known[s.ID] = &autopilot.Server{
			ID: s.ID, Name: identity.NameOf(id), Address: s.Address, NodeStatus: nodeStatus(p.peers.answersHeartbeats(id), seen[id]), NodeType: p.nodeType(id, seen), Version: seen[id].Version,
			RaftVersion: int(raft.ProtocolVersionMax), IsLeader: id == p.member,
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
	if id == p.member {
		says = p.identity.nonVoter()
	}
	if says {
		return readReplica
	}
	return autopilot.NodeVoter
}

// GetNodeTypes implements autopilot.Promoter.
func (p *autopilotDelegate) GetNodeTypes(_ *autopilot.Config, s *autopilot.State) map[raft.ServerID]autopilot.NodeType {
	seen := p.peers.gossipByID()
	types := map[raft.ServerID]autopilot.NodeType{}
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
	now := time.Now()
	members := p.health.quorumMembers()
	for id, server := range s.Servers {
		replica := server.Server.NodeType == readReplica
		demotion := quorum.Change{ID: string(id)}
		switch {
		case server.State == autopilot.RaftNonVoter && !replica && server.Health.IsStable(now, c.ServerStabilizationTime):
			changes.Promotions = append(changes.Promotions, id)
		case server.State == autopilot.RaftVoter && replica && p.peers.answersHeartbeats(string(id)) && quorum.Check(members, demotion) == nil:
			changes.Demotions = append(changes.Demotions, id)
			members = demotion.After(members)
		}
	}
	return changes
}

// FilterFailedServerRemovals implements autopilot.Promoter: what has been dead
// for long enough. A member that gossip never saw may be removed only by an
// operator.
func (p *autopilotDelegate) FilterFailedServerRemovals(_ *autopilot.Config, _ *autopilot.State, failed *autopilot.FailedServers) *autopilot.FailedServers {
	seen := p.peers.gossipByID()
	long := func(servers []*autopilot.Server) (dead []*autopilot.Server) {
		for _, s := range servers {
			m, known := seen[string(s.ID)]
			since := slices.MaxFunc([]time.Time{m.Since, p.began, p.roster.LastAnswer(string(s.ID))}, time.Time.Compare)
			if known && m.State != gossip.Alive && time.Since(since) >= p.cfg.DeadAfter {
				dead = append(dead, s)
			}
		}
		return dead
	}
	return &autopilot.FailedServers{FailedNonVoters: long(failed.FailedNonVoters), FailedVoters: long(failed.FailedVoters)}
}

// RemoveFailedServer implements autopilot.ApplicationIntegration. It must not block.
func (p *autopilotDelegate) RemoveFailedServer(s *autopilot.Server) {
	p.removals.Go(func() {
		ctx, cancel := context.WithTimeout(p.ctx, p.cfg.WriteTimeout)
		defer cancel()
		id := identity.NameOf(s.ID)
		if _, err := p.membership.removeMember(ctx, s.ID, MemberRequest{Action: transport.ActionRemove, NodeID: id}); err != nil {
			p.log.Warn("a dead node was not removed", "node", id, "error", err)
			return
		}
		p.log.Warn("a dead node was removed from the cluster; if it comes back it says so, and how it is added anew", "node", id, "dead_after", p.cfg.DeadAfter.String())
	})
}

// autopilotReport is this leader's verdict on the cluster at this moment.
func (a *autopilotRunner) autopilotReport() (MemberResponse, error) {
	p := a.autopilotDelegate.Load()
	if p == nil {
		return MemberResponse{}, fmt.Errorf("%w: the new leader is not at work yet", cluster.ErrNoLeader)
	}
	state := p.run.GetState()
	seen := a.peers.gossipByID()
	heard := a.peers.reports()
	out := &Autopilot{Leader: a.id, Stabilization: int64(a.cfg.Stabilization), DeadAfter: int64(a.cfg.DeadAfter), MinQuorum: a.cfg.MinQuorum}
	var members []health.Member
	for _, m := range a.health.membersHealth() {
		members = append(members, m.Member)
		server := transport.AutopilotServer{
			NodeID: identity.NameOf(m.id), Suffrage: suffrage(m.Voter), Status: string(nodeStatus(m.Answers, seen[m.id])),
			Healthy: m.Problem(a.lagLimit()) == "", NonVoter: p.nodeType(m.id, seen) == readReplica,
			StableSince: time.Now().Unix(), LastIndex: heard[m.id].index,
		}
		if last, ok := state.Servers[raft.ServerID(m.id)]; ok && last.Health.Healthy == server.Healthy {
			server.StableSince = last.Health.StableSince.Unix()
		}
		if m.id == a.member {
			server.LastIndex = a.consensus.LastIndex()
		} else {
			server.LastContact = int64(min(time.Since(a.roster.LastAnswer(m.id)), time.Since(p.began)))
		}
		out.Servers = append(out.Servers, server)
	}
	out.Healthy, out.FailureTolerance = health.Judge(members, a.lagLimit())
	return MemberResponse{NodeID: a.id, Index: a.fsm.AppliedIndex(), Autopilot: out}, nil
}
