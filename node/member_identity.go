package node

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/transport"
)

// identityKeeper knows which member of which cluster this node is, and whether it is meant to vote.
//
// Votes and acknowledgements belong to a member id, which is stored in the log and is lost with it. Raft and
// the nodes use ids, and people see names. A node that returns with an empty disk, or with parts of different
// copies, is a newcomer with the same name.
type identityKeeper struct {
	*nodeInfo
	files        *disk.Files
	logs         *raftlog.Store
	fsm          *fsm.FSM
	identityFile *identity.File

	consensus *consensusState
	storage   interface{ hasPeers() bool }
	promised  interface {
		load(logs raft.StableStore, now time.Time) error
		promisedTo() string
	}

	// Its own state.
	memberKnown atomic.Bool // nodeInfo.member is set
	fresh       bool        // the log held nothing when the process started
	clusterID   atomic.Pointer[string]
}

// findMember learns which member the data directory holds, or makes the id of a new
// one. The field fresh says that the log holds nothing, not even a promise.
func (k *identityKeeper) findMember() error {
	known, err := k.logs.Member()
	if err != nil {
		return err
	}
	term, err := k.logs.GetUint64([]byte(raftlog.KeyTerm))
	if err != nil {
		return fmt.Errorf("read raft's term: %w", err)
	}
	last, err := k.logs.LastIndex()
	if err != nil {
		return fmt.Errorf("read the raft log: %w", err)
	}
	applied := k.fsm.AppliedIndex()
	snapshots, err := k.fsm.SnapshotStore().List()
	if err != nil {
		return fmt.Errorf("look for snapshots: %w", err)
	}
	reach := last
	if len(snapshots) > 0 {
		reach = max(reach, snapshots[0].Index)
	}
	if err := k.promised.load(k.logs, k.cfg.Now()); err != nil {
		return err
	}
	k.fresh = last == 0 && term == 0 && k.promised.promisedTo() == ""
	switch {
	case k.fresh && applied > 0:
		return &partialDataError{reason: "the raft log is lost: it is empty, and the state has entries up to " + fmt.Sprint(applied)}
	case k.fresh && k.identityFile.Get().ClusterID != "" && k.lostOnlyLog():
		return &partialDataError{reason: "the raft log is lost"}
	case applied > reach:
		return &partialDataError{reason: fmt.Sprintf("the raft log is older than the state: it ends at %d, and the state has entries up to %d", reach, applied)}
	case k.fresh:
		k.member = identity.NewMember(k.id)
		err = k.identityFile.Change(func(i *identity.Identity) { i.Newcomer = true })
	case known != "":
		k.member = known
	default:
		k.member = k.id
	}
	if err != nil || known == k.member {
		return errors.Join(err, k.matchState())
	}
	if err := k.logs.Set([]byte(raftlog.KeyMember), []byte(k.member)); err != nil {
		return fmt.Errorf("keep the member's id: %w", err)
	}
	return k.matchState()
}

// lostOnlyLog tells whether a node of a cluster, which has an empty log and an empty state, had the only log that there
// was. Its state is empty too if it was killed before the first flush. A node with peers waits for them instead.
func (k *identityKeeper) lostOnlyLog() bool {
	if k.cfg.Alone {
		return k.hadEntries()
	}

	asides, _ := identity.Asides(k.cfg.DataDir) // a node sets its data aside only to get it from its peers again
	return (k.hadEntries() || !k.isNewcomer() && len(asides) == 0) && !k.storage.hasPeers()
}

// hadEntries tells whether the log of this data directory is known to have had entries.
func (k *identityKeeper) hadEntries() bool {
	past, err := k.logs.Past()
	return err == nil && past.Committed > 0
}

// matchState refuses a state that belongs to another log.
func (k *identityKeeper) matchState() error {
	whose, err := identity.StateOwner(k.cfg.DataDir)
	switch {
	case err != nil:
		return err
	case whose == k.member:
		return nil
	case whose != "" && k.fsm.AppliedIndex() > 0:
		return &partialDataError{reason: fmt.Sprintf("the raft log is that of the member %s, the state that of %s: they come from different copies", k.member, whose)}
	}
	return identity.SetStateOwner(k.cfg.DataDir, k.member)
}

// knownMemberID is this node's member id, or "" while that is not known yet. Any goroutine may call it.
func (k *identityKeeper) knownMemberID() string {
	if !k.memberKnown.Load() {
		return ""
	}
	return k.member
}

// isNewcomer tells whether this node was never a member, as far as it has seen.
func (k *identityKeeper) isNewcomer() bool { return k.identityFile.Get().Newcomer }

// checkHasClusterData returns an error if this node belongs to a cluster but has none of its data. The error says
// what the node waits for.
func (k *identityKeeper) checkHasClusterData() error {
	id := k.ClusterID()
	if id == "" || k.consensus.hasState() {
		return nil
	}
	err := fmt.Errorf("this node belongs to the cluster %s and has no data of it: waiting for a member of that cluster", id)
	folders, failed := identity.Asides(k.cfg.DataDir)
	if failed != nil || len(folders) == 0 {
		return err
	}
	newest := filepath.Join(k.cfg.DataDir, folders[len(folders)-1])
	return fmt.Errorf("%w. If none is left, make a new cluster of what this node had: `stemedb recover --data-dir %s`", err, newest)
}

// changeIdentity stores a change of the identity of a node that runs.
func (k *identityKeeper) changeIdentity(change func(*identity.Identity)) error {
	who := k.identityFile.Get()
	changed := who
	change(&changed)
	if changed != who { // else the disk, which may hang, is not touched
		if err := k.files.Check(); err != nil {
			return err
		}
	}
	if err := k.identityFile.Change(change); err != nil || changed.ClusterID == who.ClusterID {
		return err
	}
	return recovery.NoteJoined(k.cfg.DataDir)
}

// greeting is how this node introduces itself.
func (k *identityKeeper) greeting() transport.HelloRequest {
	return transport.HelloRequest{NodeID: k.id, ClusterID: k.ClusterID(), MemberID: k.memberID(), Process: k.process, ClusterAddr: k.address}
}

// checkAlone refuses data with which a node that talks to no other one could never lead.
func (k *identityKeeper) checkAlone() error {
	if !k.cfg.Alone {
		return nil
	}
	if slices.ContainsFunc(k.consensus.servers(), func(s raft.Server) bool { return string(s.ID) != k.member }) {
		return errHasPeers
	}
	if k.ClusterID() == "" {
		return recovery.CheckMayFound(k.cfg.DataDir)
	}
	return k.checkHasClusterData()
}

// recordDemotion records on this node's disk that it was demoted, or is released. Leaders of version 0.2
// name no index.
func (k *identityKeeper) recordDemotion(req MemberRequest) (MemberResponse, error) {
	on := req.Action == transport.ActionHold
	if !on && k.cfg.NonVoter {
		return MemberResponse{}, fmt.Errorf("%w: %s: %w", cluster.ErrMembership, k.id, errReadReplica)
	}
	err := k.changeIdentity(func(i *identity.Identity) {
		if req.Index == 0 || req.Index >= i.HeldAt { // else the request has arrived late
			i.Held = on
			i.HeldAt = req.Index
		}
		k.endDemotionIfPromoted(i)
	})
	if err != nil {
		return MemberResponse{}, fmt.Errorf("%w: %w", cluster.ErrMembership, err)
	}
	return MemberResponse{NodeID: k.id, Changed: true}, nil
}

// endDemotionIfPromoted ends a hold once this node has been promoted after its demotion. A hold without an
// index gets one as soon as the node has seen the demotion.
func (k *identityKeeper) endDemotionIfPromoted(i *identity.Identity) {
	if !i.Held {
		return
	}
	committed := k.consensus.CommitIndex() // read first, so that the configuration is at least as new
	self, member := k.consensus.server(k.member)
	switch {
	case !member:
	case i.HeldAt == 0 && self.Suffrage != raft.Voter:
		i.HeldAt = k.consensus.LastIndex()
	case i.HeldAt > 0 && i.HeldAt <= committed && self.Suffrage == raft.Voter:
		i.Held = false
		i.HeldAt = 0
	}
}

// nonVoter tells whether this node is not to become a voter.
func (k *identityKeeper) nonVoter() bool { return k.cfg.NonVoter || k.identityFile.Get().Held }

// ClusterID names the cluster that this node belongs to; "" before it belongs
// to one.
func (k *identityKeeper) ClusterID() string {
	if id := k.clusterID.Load(); id != nil {
		return *id
	}
	id := k.storedClusterID()
	if id != "" {
		k.clusterID.Store(&id)
	}
	return id
}

// storedClusterID is the cluster's name as this node's state has it.
func (k *identityKeeper) storedClusterID() string {
	view, err := k.fsm.View()
	if err != nil {
		return ""
	}
	defer view.Close()
	return view.ClusterID()
}

// databaseID is the id of the oldest cluster in this node's state. Unlike ClusterID, it is "" while a member that has lost
// its state waits for a new one.
func (k *identityKeeper) databaseID() string {
	view, err := k.fsm.View()
	if err != nil {
		return ""
	}
	defer view.Close()

	if skipped := view.SkippedRanges(); len(skipped) > 0 {
		return skipped[0].ClusterID
	}
	return view.ClusterID()
}

// sameCluster refuses a node of another cluster. One of the two may not have
// a cluster yet.
func (k *identityKeeper) sameCluster(id string) error {
	if own := k.ClusterID(); own != "" && id != "" && id != own {
		return fmt.Errorf("%w: this node belongs to cluster %s, the request to %s", transport.ErrWrongCluster, own, id)
	}
	return nil
}
