package node

import (
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/raftlog"
)

// keptLog says which entries a leader keeps for followers that are behind. Package catchup has the rules.
type keptLog struct {
	*nodeInfo
	logs      *raftlog.Store
	fsm       *fsm.FSM
	followers *catchup.Followers

	consensus *consensusState
	storage   interface{ diskFilling() bool }
}

// Transfers lists the members that are catching up or cannot. Only the leader knows them.
func (k *keptLog) Transfers() []cluster.Transfer {
	if k.consensus.State() != raft.Leader {
		return nil
	}
	return k.followers.Transfers(k.consensus.servers())
}

// removable returns up to which index a log that begins with first may be removed, if raft wants to
// remove it up to wanted. A follower keeps nothing, which also covers the entries that it removes
// because its leader has sent others, or a snapshot.
func (k *keptLog) removable(first, wanted uint64) uint64 {
	if k.consensus.followsAnother() {
		return wanted
	}
	return k.followers.Removable(first, wanted, k.keptLogLimits())
}

func (k *keptLog) keptLogLimits() catchup.Limits {
	limits := catchup.Limits{LogBytes: k.cfg.LogBytes, DiskFilling: k.storage.diskFilling()}
	if taken, err := k.fsm.SnapshotStore().List(); err == nil && len(taken) > 0 {
		limits.SnapshotBytes = uint64(taken[0].Size)
	}
	return limits
}

// followerNeedsNewest reports whether a follower is to go on from the newest snapshot, whose last
// entry the log lacks, as after a purge. Raft knows that entry's term only until the next snapshot.
func (k *keptLog) followerNeedsNewest(snapshot uint64) bool {
	first, _, err := k.logs.Bounds()
	return err == nil && snapshot > 0 && first == snapshot+1 && k.removable(first, first) < first
}
