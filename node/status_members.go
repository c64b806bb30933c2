package node

import (
	"cmp"
	"strings"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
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
	err := t.snapshotGuard.AppendEntries(id, target, args, resp)
	switch {
	case err == nil:
		t.roster.Answered(string(id))
	case len(args.Entries) == 0 && args.PrevLogEntry == 0:
		t.roster.Failed(string(id))
	}
	return err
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

// membersHealth judges the members. The leader goes by its own heartbeats, and a follower by what
// the leader has told it. Gossip fills in only where there is no leader, or one of version 0.4.
func (n *Node) membersHealth() []memberHealth {
	_, leaderID := n.raft.LeaderWithID()
	leader := string(leaderID)
	seen, heard, transfers := n.gossipByID(), n.reports(), n.Transfers()
	var all []memberHealth
	for _, server := range n.servers() {
		id := string(server.ID)
		relayed, _ := n.roster.LeadersView(leader, id)
		m := memberHealth{id: id, transfer: cmp.Or(transferTo(id, transfers), relayed.Transfer)}
		m.Voter, m.Leader = server.Suffrage == raft.Voter, id == leader
		if id == n.member {
			m.Answers, m.byRaft = true, true
			m.Standing, m.DiskLow = n.lag.selfReport(), n.diskState() == gossip.DiskLow
			all = append(all, m)
			continue
		}
		m.Answers, m.byRaft = n.reachable(leader, id)
		if !m.byRaft {
			m.Answers = seen[id].State == gossip.Alive
		}
		m.Standing, m.DiskLow = n.roster.Standing(leader, id), seen[id].Disk == gossip.DiskLow
		if r := heard[id]; r.byIndex && r.age < n.contactLimit() {
			m.Standing = reportOfOlderMember(seen[id].Meta, r.lag)
		}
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
func (n *Node) reachable(leader, id string) (reachable, known bool) {
	switch leader {
	case n.member:
		return n.roster.InContact(id), true
	case id:
		return true, true
	case "":
		answered := n.roster.InContact(id)
		return answered, answered
	default:
		member, known := n.roster.LeadersView(leader, id)
		return member.Reachable, known
	}
}

// reportOfOlderMember is the standing of a member of version 0.4, given the lag that follows from the
// index that it reports.
func reportOfOlderMember(meta gossip.Meta, lag time.Duration) cluster.SelfReport {
	standing := cluster.SelfReport{Measured: true, Lag: lag}
	switch {
	case meta.Disk >= gossip.DiskUnavailable:
		standing.Problem = health.DiskTrouble
	case meta.Recovering:
		standing.Problem = health.Recovering
	}
	return standing
}

// leadersView is what a leader tells a member that renews its read index.
func (n *Node) leadersView() []cluster.MemberHealth {
	var view []cluster.MemberHealth
	for _, m := range n.membersHealth() {
		view = append(view, cluster.MemberHealth{ID: m.id, Reachable: m.Answers, Standing: m.Standing, Transfer: m.transfer})
	}
	return view
}

// liveVoters counts the voters, and those of them that take part. A leader steps down when it
// loses contact with a majority, so at least that many do while there is one.
func (n *Node) liveVoters() (live, voters int) {
	seen := n.gossipByID()
	for _, m := range n.membersHealth() {
		if !m.Voter {
			continue
		}
		voters++
		if m.Answers && m.Standing.Problem != health.DiskTrouble && seen[m.id].Disk < gossip.DiskUnavailable {
			live++
		}
	}
	if voters > 0 && n.knownLeader() != "" {
		live = max(live, voters/2+1)
	}
	return live, voters
}
