package node

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/quorum"
	"github.com/stemedb/stemedb/sync/gossip"
)

// contactRecorder wraps raft's transport, and records in the roster which members answer.
type contactRecorder struct {
	*snapshotGuard

	roster *health.Roster
}

// AppendEntries implements raft.Transport. Entries that fail say nothing about the contact,
// because heartbeats go on beside them.
func (t contactRecorder) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	if len(args.Entries) == 0 && args.PrevLogEntry == 0 {
		return t.heartbeat(id, target, args, resp)
	}

	err := t.snapshotGuard.AppendEntries(id, target, args, resp)
	if err == nil {
		t.roster.Answered(string(id))
	}
	return err
}

func (t contactRecorder) heartbeat(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	sent := time.Now()
	if err := t.snapshotGuard.AppendEntries(id, target, args, resp); err != nil {
		t.roster.Failed(string(id))
		return err
	}

	t.roster.Timed(string(id), time.Since(sent))
	t.roster.Answered(string(id))
	return nil
}

// RequestPreVote implements raft.WithPreVote. It is a voter's only contact while nobody leads.
func (t contactRecorder) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	err := t.snapshotGuard.RequestPreVote(id, target, args, resp)
	if err == nil {
		t.roster.Answered(string(id))
	}
	return err
}

// memberHealth is one member as this node judges it.
type memberHealth struct {
	health.Member

	id string
	// byRaft says that Answers follows from Raft's messages. Otherwise only gossip knows.
	byRaft   bool
	transfer *cluster.Transfer
}

// memberJudge says which members the cluster can count on. The leader judges the quorum by its heartbeats, and
// each member by its lag. It changes nothing.
type memberJudge struct {
	*nodeInfo
	roster *health.Roster

	consensus *consensusState
	peers     *peerDirectory
	storage   interface{ diskState() uint8 }
	keptLog   interface{ Transfers() []cluster.Transfer }
	lag       interface{ selfReport() cluster.SelfReport }
}

// membersHealth judges the members. The leader goes by its own heartbeats, and a follower by what
// the leader has told it. Gossip fills in only where there is no leader.
func (j *memberJudge) membersHealth() []memberHealth {
	_, leaderID := j.consensus.LeaderWithID()
	leader := string(leaderID)
	seen := j.peers.gossipByID()
	transfers := j.keptLog.Transfers()
	var all []memberHealth
	for _, server := range j.consensus.servers() {
		id := string(server.ID)
		relayed, _ := j.roster.LeadersView(leader, id)
		m := memberHealth{id: id, transfer: cmp.Or(transferTo(id, transfers), relayed.Transfer)}
		m.Voter = server.Suffrage == raft.Voter
		m.Leader = id == leader
		if id == j.member {
			m.Answers = true
			m.byRaft = true
			m.Standing = j.lag.selfReport()
			m.DiskLow = j.storage.diskState() == gossip.DiskLow
			all = append(all, m)
			continue
		}
		m.Answers, m.byRaft = j.reachable(leader, id)
		if !m.byRaft {
			m.Answers = seen[id].State == gossip.Alive
		}
		m.Standing = j.roster.Standing(leader, id)
		m.DiskLow = seen[id].Disk == gossip.DiskLow
		all = append(all, m)
	}
	return all
}

// transferTo is a member's among a leader's transfers, or nil.
func transferTo(id string, transfers []cluster.Transfer) *cluster.Transfer {
	for _, transfer := range transfers {
		if transfer.Member == identity.NameOf(id) {
			transfer.Problem = strings.ToValidUTF8(transfer.Problem, "?") // or no node could decode the view
			return &transfer
		}
	}
	return nil
}

// reachable tells whether another member is in contact by Raft, as far as this node knows.
func (j *memberJudge) reachable(leader, id string) (reachable, known bool) {
	switch leader {
	case j.member:
		return j.roster.InContact(id), true
	case id:
		return true, true
	case "":
		answered := j.roster.InContact(id)
		return answered, answered
	default:
		member, known := j.roster.LeadersView(leader, id)
		return member.Reachable, known
	}
}

// leadersView is what a leader tells a member that renews its read index.
func (j *memberJudge) leadersView() []cluster.MemberHealth {
	var view []cluster.MemberHealth
	for _, m := range j.membersHealth() {
		view = append(view, cluster.MemberHealth{ID: m.id, Reachable: m.Answers, Standing: m.Standing, Transfer: m.transfer})
	}
	return view
}

// liveVoters counts the voters, and those of them that take part. A leader steps down when it
// loses contact with a majority, so at least that many do while there is one.
func (j *memberJudge) liveVoters() (live, voters int) {
	seen := j.peers.gossipByID()
	for _, m := range j.membersHealth() {
		if !m.Voter {
			continue
		}
		voters++
		if m.Answers && m.Standing.Problem != health.DiskTrouble && seen[m.id].Disk < gossip.DiskUnavailable {
			live++
		}
	}
	if voters > 0 && j.consensus.knownLeader() != "" {
		live = max(live, voters/2+1)
	}
	return live, voters
}

// quorumMembers are the members as this leader sees them for a change of the voters.
func (j *memberJudge) quorumMembers() []quorum.Member {
	var all []quorum.Member
	for _, m := range j.membersHealth() {
		all = append(all, quorum.Member{
			ID: m.id, Name: identity.NameOf(m.id), Voter: m.Voter, Leader: m.id == j.member,
			InContact: j.peers.answersHeartbeats(m.id), DiskLow: m.DiskLow, Problem: m.ReplicationProblem(j.lagLimit()),
		})
	}

	return all
}

// reportTimeout is how long a leader waits for a member's report that it is healthy. The leader
// learns that up to two renewals after the member itself has become ready.
const reportTimeout = 3 * health.RenewInterval

// awaitReport gives the member that a request names time to report that it is healthy.
func (j *memberJudge) awaitReport(ctx context.Context, req MemberRequest) {
	server, err := j.consensus.memberNamed(req.NodeID)
	if err != nil || req.Force {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	id := string(server.ID)
	j.waitUntil(ctx, func() bool { return !j.peers.answersHeartbeats(id) || j.caughtUp(id) == nil })
}

// caughtUp says why a member does not answer or is behind, if so. checkMemberDisk judges its space.
func (j *memberJudge) caughtUp(id string) error {
	problem := health.Unreachable
	for _, m := range j.membersHealth() {
		if m.id == id {
			m.DiskLow = false
			problem = m.Problem(j.lagLimit())
		}
	}
	if problem == "" {
		return nil
	}
	return fmt.Errorf("%w: %s %s: wait until `stemectl cluster members` shows no problem with it", cluster.ErrMembership, identity.NameOf(id), problem)
}
