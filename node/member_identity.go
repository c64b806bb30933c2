package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/transport"
)

// findMember learns which member the data directory holds, or makes the id of a new
// one. n.fresh says that the log holds nothing, not even a promise.
func (n *Node) findMember() error {
	known, err := n.logs.Member()
	if err != nil {
		return err
	}
	term, err := n.logs.GetUint64([]byte(raftlog.KeyTerm))
	if err != nil {
		return fmt.Errorf("read raft's term: %w", err)
	}
	last, err := n.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("read the raft log: %w", err)
	}
	applied := n.fsm.AppliedIndex()
	snapshots, err := n.fsm.SnapshotStore().List()
	if err != nil {
		return fmt.Errorf("look for snapshots: %w", err)
	}
	reach := last
	if len(snapshots) > 0 {
		reach = max(reach, snapshots[0].Index)
	}
	if err := n.promised.load(n.logs, n.cfg.Now()); err != nil {
		return err
	}
	n.fresh = last == 0 && term == 0 && n.promised.promisedTo() == ""
	switch {
	case n.fresh && applied > 0:
		return &partialDataError{reason: "the raft log is lost: it is empty, and the state has entries up to " + fmt.Sprint(applied)}
	case n.fresh && n.cfg.Alone && n.identityFile.Get().ClusterID != "" && n.hadEntries():
		return &partialDataError{reason: "the raft log is lost"}
	case applied > reach:
		return &partialDataError{reason: fmt.Sprintf("the raft log is older than the state: it ends at %d, and the state has entries up to %d", reach, applied)}
	case n.fresh:
		n.member = identity.NewMember(n.id)
		err = n.identityFile.Change(func(i *identity.Identity) { i.Newcomer = true })
	case known != "":
		n.member = known
	default:
		n.member = n.id
	}
	if err != nil || known == n.member {
		return errors.Join(err, n.matchState())
	}
	if err := n.logs.Set([]byte(raftlog.KeyMember), []byte(n.member)); err != nil {
		return fmt.Errorf("keep the member's id: %w", err)
	}
	return n.matchState()
}

// hadEntries tells whether the log of this data directory is known to have had entries.
func (n *Node) hadEntries() bool {
	past, err := n.logs.Past()
	return err == nil && past.Committed > 0
}

// matchState refuses a state that belongs to another log.
func (n *Node) matchState() error {
	whose, err := identity.StateOwner(n.cfg.DataDir)
	switch {
	case err != nil:
		return err
	case whose == n.member:
		return nil
	case whose != "" && n.fsm.AppliedIndex() > 0:
		return &partialDataError{reason: fmt.Sprintf("the raft log is that of the member %s, the state that of %s: they come from different copies", n.member, whose)}
	}
	return identity.SetStateOwner(n.cfg.DataDir, n.member)
}

// hasMemberIDs tells whether members may have ids that are not their names. Version 0.1 knows no
// such ids, and may still be a member of a cluster that is below the floor and has none.
func (n *Node) hasMemberIDs() bool {
	if n.floor.Reached() || n.founding.Load() && n.member != n.id { // it will be one of the founders
		return true
	}
	for _, server := range n.servers() {
		if string(server.ID) != identity.NameOf(server.ID) {
			return true
		}
	}
	return false
}

// knownMemberID is this node's member id, or "" while that is not known yet. Any goroutine may call it.
func (n *Node) knownMemberID() string {
	if !n.memberKnown.Load() {
		return ""
	}
	return n.member
}

// memberID is this node's id among the members as it travels: empty if it is the name.
func (n *Node) memberID() string {
	if n.member == n.id {
		return ""
	}
	return n.member
}

// leadsAt is the address and id of the leader, as far as this node knows one that is
// not itself.
func (n *Node) leadsAt() (address string, id raft.ServerID, found bool) {
	at, id := n.raft.LeaderWithID()
	return string(at), id, at != "" && string(id) != n.member
}

// isNewcomer tells whether this node was never a member, as far as it has seen.
func (n *Node) isNewcomer() bool { return n.identityFile.Get().Newcomer }

// checkHasClusterData returns an error if this node belongs to a cluster but has none of its data. The error says
// what the node waits for.
func (n *Node) checkHasClusterData() error {
	id := n.ClusterID()
	if id == "" || n.hasState() {
		return nil
	}
	err := fmt.Errorf("this node belongs to the cluster %s and has no data of it: waiting for a member of that cluster", id)
	folders, failed := identity.Asides(n.cfg.DataDir)
	if failed != nil || len(folders) == 0 {
		return err
	}
	newest := filepath.Join(n.cfg.DataDir, folders[len(folders)-1])
	return fmt.Errorf("%w. If none is left, make a new cluster of what this node had: `stemedb recover --data-dir %s`", err, newest)
}

// goneTimeout is how long the member before a newcomer of the same name has to show
// that it lives.
const goneTimeout = 2 * time.Second

// removeFormerMember removes the members that have the same name as a newcomer. A node that has lost its disk
// returns under a new member id, and its former one will never answer again. The removal is refused while the
// former member answers, or if the others would have no quorum.
func (n *Node) removeFormerMember(ctx context.Context, newcomer transport.JoinRequest) error {
	for _, s := range n.servers() {
		if identity.NameOf(s.ID) != newcomer.NodeID || string(s.ID) == newcomer.Of() {
			continue
		}
		if at := n.addressOf(s); n.memberAnswers(ctx, s, at) {
			return fmt.Errorf("%w: the node %s answers at %s: give the one at %s a name of its own", transport.ErrRefused, newcomer.NodeID, at, newcomer.ClusterAddr)
		}
		if err := quorumGuard(without(n.memberStates(), string(s.ID)), "replacing "+newcomer.NodeID+", whose data is gone,", false); err != nil {
			return fmt.Errorf("%w: %w", transport.ErrRefused, err)
		}
		index, err := n.reconfigure(ctx, MemberRequest{Action: transport.ActionRemove, NodeID: newcomer.NodeID}, func() raft.IndexFuture { return n.raft.RemoveServer(s.ID, 0, timeLeft(ctx)) })
		if err != nil {
			return err
		}
		n.log.Warn("a node came back without its data: the member that it was is removed, and it joins anew", "node", newcomer.NodeID, "index", index)
	}
	return nil
}

// memberAnswers tells whether a member answers at an address.
func (n *Node) memberAnswers(ctx context.Context, s raft.Server, at string) bool {
	_, err := n.greetMember(ctx, s, at)
	return err == nil
}

// greetMember says hello to a member at an address, and makes sure that it is that member which answers.
func (n *Node) greetMember(ctx context.Context, s raft.Server, at string) (transport.HelloResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, goneTimeout)
	defer cancel()
	hello, err := n.client.Hello(ctx, at, n.greeting())
	if err == nil && hello.Of() != string(s.ID) {
		err = fmt.Errorf("the node at %s is %s, not %s", at, hello.Of(), s.ID)
	}
	return hello, err
}
