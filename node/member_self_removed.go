package node

import (
	"fmt"
	"sync/atomic"

	"github.com/stemedb/stemedb/internal/cluster"
)

// A node that is down or cut off while it is removed never hears of it from raft:
// nobody replicates to it any more. It asks the others when it greets them. Of
// their committed configurations the newest counts, if it is not older than what
// this node has applied, and if no leader is in contact: a leader replicates to
// members only. So a node that was removed and added again does not believe one
// that has heard of the removal only.

// removalState records whether this node was removed from the cluster. It then serves nothing.
type removalState struct{ reason atomic.Pointer[string] }

// err wraps ErrRemoved, nil while the node was not removed.
func (r *removalState) err() error {
	if reason := r.reason.Load(); reason != nil {
		return fmt.Errorf("%w: %s", cluster.ErrRemoved, *reason)
	}
	return nil
}

// set records the removal, and reports whether it is news.
func (r *removalState) set(reason string) bool { return r.reason.Swap(&reason) == nil }

// clear records that the node is a member, and reports whether it had been removed.
func (r *removalState) clear() bool { return r.reason.Swap(nil) != nil }

// noteMembership takes what the other nodes know of this one's membership.
func (d *discovery) noteMembership(peers []peer) {
	own := d.identity.ClusterID()
	var newest peer
	for _, p := range peers {
		if p.ClusterID == own && p.ConfigIndex > newest.ConfigIndex {
			newest = p
		}
	}
	if own == "" || newest.ConfigIndex == 0 {
		return
	}
	config, _ := d.consensus.committedConfig(d.member)
	_, leader := d.consensus.LeaderWithID()
	switch {
	case d.identity.isNewcomer(): // it was never a member that could be removed
	case newest.Member || leader != "":
		if d.removal.clear() {
			d.log.Info("this node is a member of the cluster again", "config_index", newest.ConfigIndex)
		}
	case newest.ConfigIndex >= config && d.consensus.hasState():
		reason := fmt.Sprintf("node %s is not in its configuration of log index %d, as %s says. It serves nothing and does not join by itself. To add it anew: `stemectl cluster join %s --cluster-addr %s`",
			d.id, newest.ConfigIndex, newest.NodeID, d.id, d.address)
		if d.removal.set(reason) {
			d.log.Error("this node was removed from the cluster", "reason", reason)
			d.leaderWatch.notify() // nobody waits for a leader any more
		}
	}
}
