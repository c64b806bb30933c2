package node

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
)

// The members as `stemectl cluster members` shows them at this node.
var (
	descMemberHealthy = prometheus.NewDesc("stemedb_cluster_member_healthy",
		"1 if a member, this node included, could acknowledge a write soon. 0 if it is behind, cut off from the leader or another voter, low on disk space, starting or stopping.", []string{"peer"}, nil)
	descDigestUnknown = prometheus.NewDesc("stemedb_sync_digest_unknown",
		"1 if this node has not recently compared a member's state with its own, else 0. Under its own name, 1 if it has compared none.", []string{"peer"}, nil)
	descSnapshotSize = prometheus.NewDesc("stemedb_catch_up_snapshot_size_bytes",
		"Size of the snapshot that the leader is sending to a member; 0 if it sends none.", []string{"peer"}, nil)
	descSnapshotSent = prometheus.NewDesc("stemedb_catch_up_snapshot_sent_bytes",
		"How much of that snapshot the leader has sent.", []string{"peer"}, nil)
	descCatchUpFailing = prometheus.NewDesc("stemedb_catch_up_failing",
		"1 while the leader fails to bring a member up to date, as when its disk has no room for a snapshot, else 0.", []string{"peer"}, nil)
)

func (c *collector) collectMembers(ch chan<- prometheus.Metric) {
	members := map[string]memberHealth{c.id: {}} // a node that has not joined yet is not healthy
	for _, m := range c.health.membersHealth() {
		members[identity.NameOf(m.id)] = m
	}
	comparisons := c.peers.comparisons()
	for name, m := range members {
		var transfer cluster.Transfer
		if m.transfer != nil {
			transfer = *m.transfer
		}
		gauge := func(d *prometheus.Desc, v float64) {
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, name)
		}
		gauge(descMemberHealthy, indicator(m.Problem(c.lagLimit()) == ""))
		gauge(descDigestUnknown, indicator(c.peers.digestUnknown(comparisons, name)))
		gauge(descSnapshotSize, float64(transfer.Size))
		gauge(descSnapshotSent, float64(transfer.Sent))
		gauge(descCatchUpFailing, indicator(transfer.Problem != ""))
	}
}
