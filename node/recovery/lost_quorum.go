package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
)

// Report is what a data directory holds, and what a recovery makes of it.
type Report struct {
	NodeID string
	// Address is the node-to-node address that the node has afterwards.
	Address string
	// ClusterID was the cluster, NewClusterID is the one that the recovery made,
	// "" before it.
	ClusterID, NewClusterID string
	// Members are those that the node knows of.
	Members []string
	// Others is what the node remembers of the other members' logs.
	Others []OtherLog
	// LastTerm and LastIndex are of the newest entry in its log. Of several nodes
	// that are left, the one with the highest term, then index, has the most.
	LastTerm, LastIndex uint64
	// LogLost says that the log is damaged, missing or an older copy. The newest entry is the
	// last one that can be read then, or that of the state.
	LogLost bool
	// Kept is the folder to which the recovery has moved such a log, and Warning says why, and
	// what may be missing.
	Kept, Warning string
	// Applied is the log index that the state has reached, Assertions what it
	// holds.
	Applied, Assertions uint64
	// ExpiryPaused says that the old cluster had a setting of expiry, which does not run in the new one.
	ExpiryPaused bool

	lost    string // why the log cannot be used
	reached uint64 // the last entry that it is known to have had
	skipped bool   // an interrupted recovery has skipped its indexes, but not made the snapshot after that
}

// OtherLog is how far the log of another member reached when this node last heard of it.
type OtherLog struct {
	NodeID string
	// LastTerm and LastIndex are of the newest entry, 0 if the node remembers nothing.
	LastTerm, LastIndex uint64
	// HasMore says that the log had entries which this node's has not.
	HasMore bool
}

// Recover makes the node of a data directory, which must not run, a new cluster of
// itself alone, when the majority of the old one is lost for good. Entries in its
// log are taken for committed, whether or not they were; what the lost nodes had
// acknowledged without this one is lost. The new cluster has another name, so that
// nodes of the old one that come back after all cannot mix with it.
//
// A log that cannot be used is replaced, as lost_log.go describes.
//
// Without really nothing is changed, but for what opening the state does. A
// recovery that was interrupted may be repeated.
//
// Errors: datadir.ErrInUse while a server uses the directory.
func Recover(cfg Config, really bool) (r Report, err error) {
	if r.Address, err = cfg.soleAddress("recover"); err != nil {
		return r, err
	}
	data, err := openWithoutLog(cfg)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	if err := raftlog.CheckOwner(cfg.DataDir); err != nil {
		return r, err
	}
	if err := r.inspect(data); err != nil {
		return r, err
	}
	if r.LastIndex == 0 && !r.LogLost {
		return r, fmt.Errorf("node %s has never been part of a cluster: there is nothing to recover", r.NodeID)
	}
	if !really {
		return r, nil
	}
	return r, r.recover(data, nil)
}

// recover makes the new cluster. Its name is written beside the node's at the very end: from the
// moment at which the state has the new name until then the two differ, by which a recovery that
// was interrupted is recognised when the node is started.
func (r *Report) recover(data *stoppedNode, warn func(string) error) (err error) {
	r.LogLost = r.lost != ""
	if r.LogLost {
		err = r.replaceLog(data)
	} else if _, damage := data.logs.Damage(); damage != nil { // among entries that the state holds
		err = data.logs.DropDamaged(context.Background(), r.Applied)
	}
	if err == nil && (!r.LogLost || data.state.AppliedIndex() > 0) { // a node without anything founds a cluster itself
		err = r.makeNew(data)
	}
	if err == nil && warn != nil {
		err = warn(r.Warning)
	}
	if err != nil {
		return err
	}
	err = data.who.Change(func(i *identity.Identity) { *i = identity.Identity{NodeID: i.NodeID, ClusterID: r.NewClusterID} })
	if err == nil && r.NewClusterID != "" {
		data.leave(assertion.AuditEvent{Topic: assertion.ActCluster, Action: "recover", Target: r.NewClusterID, Detail: fmt.Sprintf("from cluster %s at log index %d", r.ClusterID, r.Applied)})
	}
	return err
}

// inspect reads what the directory holds.
func (r *Report) inspect(data *stoppedNode) error {
	at, err := headOf(data.state)
	if err != nil {
		return err
	}
	r.NodeID, r.ClusterID, r.Applied, r.Assertions = data.who.Get().NodeID, at.ClusterID, at.Index, at.AssertionCount
	_, known := data.state.Configuration()
	snapshots, err := data.state.SnapshotStore().List()
	if err != nil {
		return err
	}
	var snapshot uint64
	if len(snapshots) > 0 {
		snapshot = snapshots[0].Index
	}
	if skipped := data.state.SkippedRanges(); len(skipped) > 0 {
		last := skipped[len(skipped)-1]
		r.skipped = last.Start == at.Index && last.Last == snapshot
	}
	if r.skipped {
		snapshot = at.Index
	}

	r.LastIndex, r.LastTerm = at.Index, at.Term
	if data.who.Get().Recovery != (identity.Recovery{}) { // the log may have moved in part
		r.lost = ErrUnfinished.Error()
	} else if err := r.examineLog(data, at, snapshot, func(entry *raft.Log) error {
		r.LastIndex, r.LastTerm = entry.Index, entry.Term
		if entry.Type == raft.LogConfiguration {
			known = raft.DecodeConfiguration(entry.Data)
		}
		return nil
	}); err != nil {
		return err
	}
	r.LogLost = r.lost != ""
	remembered, err := Memories(data.DataDir)
	if err != nil {
		data.Logger.Warn("what this node remembered of the others is lost", "error", err)
	}
	for _, s := range known.Servers {
		name := identity.NameOf(s.ID)
		r.Members = append(r.Members, name)
		if name == r.NodeID {
			continue
		}
		m := remembered[string(s.ID)] // zeros if there is nothing
		r.Others = append(r.Others, OtherLog{
			NodeID: name, LastTerm: m.TipTerm, LastIndex: m.TipIndex,
			HasMore: m.TipTerm > r.LastTerm || m.TipTerm == r.LastTerm && m.TipIndex > r.LastIndex,
		})
	}
	return nil
}

// makeNew writes the new cluster into the state and the log.
func (r *Report) makeNew(data *stoppedNode) error {
	r.NewClusterID = identity.NewCluster()
	err := data.who.Change(func(i *identity.Identity) { // which has none if it was killed before it had kept that
		i.ClusterID = cmp.Or(i.ClusterID, r.ClusterID, identity.NewCluster())
	})
	if err != nil {
		return err
	}
	member, err := data.logs.Member()
	if err != nil {
		return err
	}
	member = cmp.Or(member, r.NodeID)
	alone := sole(member, r.Address)
	if r.LogLost {
		if err := r.beginAfterState(data, alone); err != nil {
			return err
		}
	} else if r.skipped {
		if err := data.state.StoreSnapshot(); err != nil {
			return err
		}
	}
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(member)
	conf.Logger = data.Log.Logger
	_, unused := raft.NewInmemTransport(raft.ServerAddress(r.Address))
	defer unused.Close()
	err = raft.RecoverCluster(conf, renamingFSM{data.state, data.logs, r.NewClusterID, alone}, data.logs, data.logs, data.state.SnapshotStore(), unused, alone)
	if err != nil {
		return fmt.Errorf("recover: %w: correct this and run the command again; the node does not start before", err)
	}
	if !r.LogLost { // otherwise replaceLog has done it
		r.Applied, _, _ = data.state.Current()
		if err := r.skipIndexes(data); err != nil {
			return err
		}
		if err := data.state.StoreSnapshot(); err != nil {
			return err
		}
	}

	_, _, r.Assertions = data.state.Current()
	if r.ExpiryPaused, err = hasPausedExpiry(data.state); err != nil {
		return err
	}
	return identity.SetStateOwner(data.DataDir, member) // a lost log's was another one
}

// skipIndexes skips a range after the state, which has all that is kept of the log. The identity still names the old
// cluster, even if an interrupted recovery has renamed the state.
func (r *Report) skipIndexes(data *stoppedNode) error {
	known := []uint64{r.reached}
	for _, other := range r.Others {
		known = append(known, other.LastIndex)
	}
	return skipIndexes(data.state, cmp.Or(data.who.Get().ClusterID, r.ClusterID), known...)
}

// beginAfterState makes a snapshot of the state what a new log begins after.
func (r *Report) beginAfterState(data *stoppedNode, members raft.Configuration) error {
	if err := data.logs.SetUint64([]byte(raftlog.KeyTerm), r.LastTerm); err != nil { // a log must not go back in its terms
		return fmt.Errorf("keep the term of the state: %w", err)
	}
	if err := data.state.RenameCluster(r.NewClusterID, data.state.Format(), members); err != nil {
		return fmt.Errorf("rename the cluster: %w", err)
	}
	return data.state.StoreSnapshot()
}

// renamingFSM is the FSM with the new cluster's name and member in the snapshot that it
// takes.
type renamingFSM struct {
	*fsm.FSM
	logs    *raftlog.Store
	id      string
	members raft.Configuration
}

// Snapshot implements raft.FSM.
func (f renamingFSM) Snapshot() (raft.FSMSnapshot, error) {
	if f.Replaying() { // RecoverCluster hands over commands, and a configuration was applied last
		last := new(raft.Log)
		if err := f.logs.GetLog(f.AppliedIndex(), last); err != nil {
			return nil, fmt.Errorf("read entry %d of the raft log: %w", f.AppliedIndex(), err)
		}
		f.ApplyBatch([]*raft.Log{last})
	}
	if err := f.RenameCluster(f.id, f.Format(), f.members); err != nil {
		return nil, fmt.Errorf("rename the cluster: %w", err)
	}
	return f.FSM.Snapshot()
}
