package node

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// metrics are the node's own; raft, sync and HTTP register theirs beside the
// code that moves them.
type metrics struct {
	leaderChanges prometheus.Counter
	forwarded     prometheus.Counter
	commitSeconds prometheus.Histogram
	batchClaims   prometheus.Histogram
	appendSeconds prometheus.Histogram
	diskTroubles  prometheus.Counter
	damages       *prometheus.CounterVec
}

// What of a node's data a disk can damage, as the metric names it.
const (
	damagedLog      = "log"
	damagedState    = "state"
	damagedSnapshot = "snapshot"
)

// countDamage counts that the disk has damaged a part of the data.
func (m *metrics) countDamage(part string) { m.damages.WithLabelValues(part).Inc() }

func newMetrics(registerer prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		leaderChanges: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_cluster_leader_changes_total",
			Help: "Leaders that this node has seen take over since it started. Frequent changes mean an overloaded or partitioned cluster.",
		}),
		forwarded: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_forwarded_claims_total",
			Help: "Claims, and other entries such as votes and keys, that this node brought to the leader and whose outcome it learned.",
		}),
		commitSeconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "stemedb_commit_seconds",
			Help:    "Time from proposing or forwarding a group of claims or other entries until its outcome was known on this node. Groups whose outcome stayed unknown are not counted.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15),
		}),
		batchClaims: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "stemedb_commit_batch_claims",
			Help:    "Claims, and other entries such as votes and keys, per group commit on this node. A leader groups what other nodes forward together with its own.",
			Buckets: prometheus.ExponentialBuckets(1, 2, 10),
		}),
		appendSeconds: raftlog.NewAppendSeconds(),
		diskTroubles: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "stemedb_disk_troubles_total",
			Help: "Times that the disk of the data directory began to hang or to fail since the node started.",
		}),
		damages: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "stemedb_disk_damages_total",
			Help: "Times that the disk of the data directory returned something else than what was written, since the process started or when it looked at the files before, by part: log, state or snapshot.",
		}, []string{"part"}),
	}
	for _, part := range []string{damagedLog, damagedState, damagedSnapshot} {
		m.damages.WithLabelValues(part)
	}
	if registerer == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.leaderChanges, m.forwarded, m.commitSeconds, m.batchClaims, m.appendSeconds, m.diskTroubles, m.damages} {
		if err := registerer.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

var (
	descAssertions = prometheus.NewDesc("stemedb_assertions_total",
		"Assertions stored on this node, whatever their lifecycle stage.", nil, nil)
	descPending = prometheus.NewDesc("stemedb_quarantine_pending",
		"Claims that the content defence quarantined and nobody has reviewed, as this node has applied it.", nil, nil)
	descActsWaiting = prometheus.NewDesc("stemedb_acts_waiting",
		"Audit events that this node keeps until the log can take them, which needs a leader.", nil, nil)
	descActsLost = prometheus.NewDesc("stemedb_acts_lost_total",
		"Audit events that neither the log nor this node could keep.", nil, nil)
	descNodes = prometheus.NewDesc("stemedb_cluster_nodes",
		"Nodes that this node's gossip knows, by state; itself included.", []string{"state"}, nil)
	descInfo = prometheus.NewDesc("stemedb_node_info",
		"1; the label is the id of this node, which other nodes use in the label peer.", []string{"node"}, nil)
	descIsLeader = prometheus.NewDesc("stemedb_cluster_is_leader",
		"1 if this node is the raft leader and its disk neither hangs nor fails, else 0.", nil, nil)
	descApplied = prometheus.NewDesc("stemedb_applied_index",
		"Raft log index up to which this node has applied the log.", nil, nil)
	descCommit = prometheus.NewDesc("stemedb_commit_index",
		"Raft log index up to which this node knows the log to be committed.", nil, nil)
	descTerm = prometheus.NewDesc("stemedb_raft_term",
		"Current raft term of this node.", nil, nil)
	descFormat = prometheus.NewDesc("stemedb_command_format",
		"Command format that the cluster writes to its log, as this node has applied it. It rises when every member understands a higher one.", nil, nil)
	descVoters = prometheus.NewDesc("stemedb_cluster_voters",
		"Voters in the newest raft configuration that this node has. More than half of them must live for the cluster to write.", nil, nil)
	descVotersAlive = prometheus.NewDesc("stemedb_cluster_voters_alive",
		"Voters that answer the leader's heartbeats and whose disks neither hang nor fail; this node included. Without a leader, those that this node reaches by Raft or by gossip.", nil, nil)
	descDigestAgrees = prometheus.NewDesc("stemedb_sync_digest_agrees",
		"0 while this node's history or state is not that of the cluster, so that it answers nothing, else 1.", nil, nil)
	descAside = prometheus.NewDesc("stemedb_data_aside_folders",
		"Folders in the data directory with data that the node has set aside, for somebody to look at.", nil, nil)
	descDiskFree = prometheus.NewDesc("stemedb_disk_free_bytes",
		"Bytes that the node's user may still write to the file system of the data directory.", nil, nil)
	descDiskSize = prometheus.NewDesc("stemedb_disk_size_bytes",
		"Size of the file system of the data directory.", nil, nil)
	descDiskLow = prometheus.NewDesc("stemedb_disk_low",
		"1 while less than the minimum is free on the file system of the data directory, else 0.", nil, nil)
	descDiskWritesRefused = prometheus.NewDesc("stemedb_disk_writes_refused",
		"1 while this node leads and refuses writes for want of disk space, its own or the others', else 0.", nil, nil)
	descDiskMinFree = prometheus.NewDesc("stemedb_disk_min_free_bytes",
		"The minimum of free bytes below which this node hands leadership over, or refuses writes; 0 is none.", nil, nil)
	descDiskUnavailable = prometheus.NewDesc("stemedb_disk_unavailable",
		"1 while the disk of the data directory hangs or fails and the node takes part in nothing, else 0.", nil, nil)
	descDiskWaiting = prometheus.NewDesc("stemedb_disk_write_waiting_seconds",
		"For how long the oldest write to the raft log, or probe of the disk, has been under way; 0 if none is.", nil, nil)
)

// collector reads the node's gauges when Prometheus scrapes them.
type collector struct {
	*nodeInfo
	disk    *disk.Watch
	logs    *raftlog.Store
	fsm     *fsm.FSM
	acts    *acts.Recorder
	backups *jobs.Backups

	consensus  *consensusState
	peers      *peerDirectory
	divergence interface{ err() error }
	clock      interface {
		judgeClock(now time.Time) clockVerdict
		committedAt() uint64
		logAhead(logTime uint64) (seconds, soundUntil uint64)
	}
	space  interface{ refusesForSpace() error }
	purger interface{ purgeReport() *transport.PurgeReport }
	health interface {
		liveVoters() (live, voters int)
		membersHealth() []memberHealth
	}

	// Its own state.
	fullBackups, allBackups acts.BackupRecord
}

// Describe implements prometheus.Collector for what is read at scrape time.
func (c *collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{descAssertions, descPending, descActsWaiting, descActsLost, descNodes, descInfo, descIsLeader, descApplied, descCommit, descTerm, descFormat,
		descVoters, descVotersAlive, descDigestAgrees, descDiskFree, descDiskSize, descDiskLow, descDiskWritesRefused, descDiskMinFree, descDiskUnavailable, descDiskWaiting, descAside,
		descClockAhead, descClockFar, descLogAhead, descPurgePending, descPurgeBlocked, descExpiryLag, descMemberHealthy, descDigestUnknown, descSnapshotSize, descSnapshotSent, descCatchUpFailing,
		descBackupCurrent, descBackupNewest, descBackupFailing} {
		ch <- d
	}
	c.logs.Describe(ch)
	c.backups.Describe(ch)
	describeIndex(ch)
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(ch chan<- prometheus.Metric) {
	waiting, lost := c.acts.Counts()
	ch <- prometheus.MustNewConstMetric(descActsWaiting, prometheus.GaugeValue, float64(waiting))
	ch <- prometheus.MustNewConstMetric(descActsLost, prometheus.CounterValue, float64(lost))
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	applied, _, count := c.fsm.Current()
	gauge(descInfo, 1, c.id)
	gauge(descAssertions, float64(count))
	gauge(descApplied, float64(applied))
	if view, err := c.fsm.View(); err == nil {
		gauge(descPending, float64(view.Pending()))
		_ = view.Close() // of a snapshot in memory: nothing is lost
	}
	gauge(descCommit, float64(c.consensus.CommitIndex()))
	gauge(descTerm, float64(c.consensus.CurrentTerm()))
	gauge(descFormat, float64(c.fsm.Format()))
	gauge(descIsLeader, indicator(c.consensus.leads()))
	gauge(descDigestAgrees, indicator(c.divergence.err() == nil))
	space := c.disk.View()
	if space.Size > 0 {
		gauge(descDiskFree, float64(space.Free))
		gauge(descDiskSize, float64(space.Size))
	}
	gauge(descDiskLow, indicator(space.Low))
	gauge(descDiskWritesRefused, indicator(c.space.refusesForSpace() != nil))
	gauge(descDiskMinFree, float64(c.cfg.MinFreeDisk))
	gauge(descDiskUnavailable, indicator(space.Trouble != nil))
	gauge(descDiskWaiting, space.Waiting.Seconds())
	if folders, err := identity.Asides(c.cfg.DataDir); err == nil {
		gauge(descAside, float64(len(folders)))
	}
	c.backups.Collect(ch)
	c.collectBackupHealth(ch)
	c.collectExpiry(ch)
	c.collectClock(ch)
	c.collectMembers(ch)
	states := map[gossip.State]int{gossip.Alive: 0, gossip.Dead: 0, gossip.Left: 0}
	for _, member := range c.peers.gossipByID() {
		states[member.State]++
	}
	live, voters := c.health.liveVoters()
	gauge(descVoters, float64(voters))
	gauge(descVotersAlive, float64(live))
	for state, number := range states {
		gauge(descNodes, float64(number), string(state))
	}
	if space.Trouble == nil { // a look at the files may hang like the disk
		c.logs.Collect(ch)
		c.collectIndex(ch)
		purge := c.purger.purgeReport()
		gauge(descPurgePending, indicator(len(purge.Remaining) > 0))
		gauge(descPurgeBlocked, indicator(purge.Blocked))
	}
}

// indicator is a condition as a gauge has it.
func indicator(holds bool) float64 {
	if holds {
		return 1
	}
	return 0
}

// What the index in Pebble tells of itself.
var (
	descDisk = prometheus.NewDesc("stemedb_index_disk_bytes",
		"Bytes of disk that the local index uses, obsolete files that await deletion included.", nil, nil)
	descReadAmp = prometheus.NewDesc("stemedb_index_read_amplification",
		"Sorted runs that a point read of the local index may have to look at.", nil, nil)
	descMemTable = prometheus.NewDesc("stemedb_index_memtable_bytes",
		"Bytes of memory that the memtables of the local index take, including flushed ones that are still held.", nil, nil)
	descCommits = prometheus.NewDesc("stemedb_index_commits_total",
		"Batches committed to the local index since the node started: each holds the log entries that raft handed over at once.", nil, nil)
	descFlushes = prometheus.NewDesc("stemedb_index_flushes_total",
		"Flushes of memtables of the local index to disk since the node started.", nil, nil)
	descCompactions = prometheus.NewDesc("stemedb_index_compactions_total",
		"Compactions of the local index since the node started.", nil, nil)
	descDebt = prometheus.NewDesc("stemedb_index_compaction_debt_bytes",
		"Estimate of the bytes that the local index has yet to compact.", nil, nil)
	descCache = prometheus.NewDesc("stemedb_index_block_cache_lookups_total",
		"Lookups in the block cache of the local index since the node started, by result: hit or miss.", []string{"result"}, nil)
)

func describeIndex(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{
		descDisk, descReadAmp, descMemTable, descCommits, descFlushes, descCompactions, descDebt, descCache,
	} {
		ch <- d
	}
}

// collectIndex reads the index at scrape time.
func (c *collector) collectIndex(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v)
	}
	counter := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.CounterValue, v, labels...)
	}
	index := c.fsm.Metrics()
	if index == nil { // a snapshot is being installed
		return
	}
	gauge(descDisk, float64(index.DiskSpaceUsage()))
	gauge(descReadAmp, float64(index.ReadAmp()))
	gauge(descMemTable, float64(index.MemTable.Size+index.MemTable.ZombieSize))
	counter(descCommits, float64(c.fsm.Commits()))
	counter(descFlushes, float64(index.Flush.Count))
	counter(descCompactions, float64(index.Compact.Count))
	gauge(descDebt, float64(index.Compact.EstimatedDebt))
	counter(descCache, float64(index.BlockCache.Hits), "hit")
	counter(descCache, float64(index.BlockCache.Misses), "miss")
}

var (
	descClockAhead = prometheus.NewDesc("stemedb_clock_ahead_seconds",
		"By how much this node's clock is ahead of the cluster's time, the median of the voters' clocks; negative if it is behind.", nil, nil)
	descClockFar = prometheus.NewDesc("stemedb_clock_far",
		"1 while this node's clock is more than 10 s from the cluster's time, else 0. It then leads only if no other voter can.", nil, nil)
	descLogAhead = prometheus.NewDesc("stemedb_clock_log_ahead_seconds",
		"By how much the log's time is ahead of the cluster's time, or 0. Above 10, reads by recent commit times are refused.", nil, nil)
)

func (c *collector) collectClock(ch chan<- prometheus.Metric) {
	v := c.clock.judgeClock(c.cfg.Now())
	ch <- prometheus.MustNewConstMetric(descClockAhead, prometheus.GaugeValue, v.ahead.Seconds())
	ch <- prometheus.MustNewConstMetric(descClockFar, prometheus.GaugeValue, indicator(v.far()))

	seconds, _ := c.clock.logAhead(c.clock.committedAt())
	ch <- prometheus.MustNewConstMetric(descLogAhead, prometheus.GaugeValue, float64(seconds))
}
