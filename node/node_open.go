package node

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// interceptRPC answers a call instead of raft if raft must not see it (checkRPC).
func (n *Node) interceptRPC(call raft.RPC) bool {
	if err := n.gate.checkRPC(call.Command); err != nil {
		transport.RefuseRaft(call, err)
		return true
	}
	return n.snapshotGuard.interceptRPC(call)
}

// longestBatchWindow bounds what batching can add to a write, when the faster follower stalls.
const longestBatchWindow = 10 * time.Millisecond

// rules are raft's.
func (n *Node) rules(log raft.LogStore) transport.RaftRules {
	return transport.RaftRules{
		Address: n.peers.reachedAt, Moved: n.consensus.moved, Hear: n.interceptRPC, Term: n.consensus.currentTerm, CommitIndex: n.consensus.commitIndex,
		Replicates: n.consensus.replicates, Entry: n.consensus.entryReader(log), Appended: n.followers.Appended,
		ElectionTimeout: n.consensus.electionTimeout,
		BatchWindow:     min(n.cfg.CommitInterval, longestBatchWindow),
		Say:             n.gate.mayAskForVote,
	}
}

// open brings up the parts from the disk upwards.
func (n *Node) open() (err error) {
	cfg := &n.cfg
	if err := n.storage.lockDirectory(); err != nil {
		return err
	}
	n.wireToDirectory()
	if n.identityFile, err = identity.Open(cfg.DataDir, cfg.NodeID, cfg.Logger); err != nil {
		return err
	}
	who := n.identityFile.Get()
	n.id = who.NodeID
	if who.Recovery != (identity.Recovery{}) {
		return &partialDataError{reason: recovery.ErrUnfinished.Error(), asked: true}
	}
	n.divergence.set(who.Diverged)
	if who.Diverged.Confirmed {
		return &partialDataError{reason: who.Diverged.Reason, peers: true}
	}
	n.log = cfg.Logger.With("node", n.id)
	if n.key, err = signingKey(cfg); err != nil {
		return err
	}
	// These come before the log, because a recovery of the log needs a sound file of acts to record itself in.
	n.acts, err = acts.Open(acts.Config{Log: &n.actLog, Node: n.id, Dir: cfg.DataDir, Files: n.storage.files, Now: cfg.Now, Logger: n.log})
	if err := errors.Join(n.signOuts.loadSignOuts(), err); err != nil {
		return err
	}
	if err := n.openStores(); err != nil {
		return err
	}
	if who.ClusterID != "" {
		n.identity.clusterID.Store(&who.ClusterID)
	}
	if stored := n.identity.storedClusterID(); stored != "" && who.ClusterID != "" && stored != who.ClusterID {
		return fmt.Errorf("the data directory is that of cluster %s and calls itself %s: a recovery was interrupted; run `stemedb recover` again", stored, who.ClusterID)
	}
	n.transport, err = transport.Listen(transport.Config{
		Addr: cfg.ClusterAddr, Alone: cfg.Alone, Advertise: cfg.AdvertiseHost, TLS: cfg.TLS, Admit: cfg.AdmitPeer, Network: cfg.Network, Logger: n.log,
		ClusterID: n.identity.ClusterID, Member: n.identity.knownMemberID,
	})
	if err != nil {
		return fmt.Errorf("listen for the other nodes: %w", err)
	}
	n.address = n.transport.Addr()
	n.client = n.transport.Client()
	if err := n.identity.findMember(); err != nil {
		return err
	}
	n.identity.memberKnown.Store(true)
	if n.storage.committed, err = n.storage.logs.OpenCommitted(); err != nil {
		return err
	}
	n.wireToTransport()
	if err := n.replayer.planReplay(); err != nil {
		return err
	}
	if err := n.storage.dropReplacedLog(); err != nil {
		return fmt.Errorf("finish the installation of a snapshot: %w", err)
	}
	if err := n.startRaft(); err != nil {
		return err
	}
	if err := n.identity.checkAlone(); err != nil {
		return err
	}
	if err := n.startSync(); err != nil {
		return err
	}
	n.wireObservers()
	n.clock.loadLogAhead()
	n.wireReadsAndWrites()
	n.wireLeadership()
	n.wireMembership()
	n.wireOperations()
	n.wireStatus()
	if cfg.Registerer != nil {
		if err := cfg.Registerer.Register(&n.collector); err != nil {
			return fmt.Errorf("register metrics: %w", err)
		}
	}
	return nil
}

// openStores opens the log and the state, and repairs what the disk has damaged in them.
func (n *Node) openStores() error {
	n.storage.disk = n.storage.watchDisk()
	if err := n.storage.openLog(); err != nil {
		return err
	}
	if err := n.storage.openState(); err != nil {
		return err
	}
	n.storage.floor = floor.New(floorState{n.storage.fsm})
	if n.cfg.Alone {
		n.idle = &idleWatch{state: n.storage.fsm, busy: func() bool { return !n.replayer.hasCaughtUp() || n.purger.Purging() }}
	}
	n.wireToStores()
	return errors.Join(n.gate.loadLogDeficit(), n.repair.repairLog())
}

// startRaft starts consensus. Without state it idles until it is bootstrapped
// or contacted by a leader.
func (n *Node) startRaft() error {
	conf := raft.DefaultConfig()
	conf.LocalID = raft.ServerID(n.member)
	conf.HeartbeatTimeout = n.cfg.HeartbeatTimeout
	conf.ElectionTimeout = n.cfg.ElectionTimeout
	conf.LeaderLeaseTimeout = n.cfg.LeaderLease
	conf.CommitTimeout = n.cfg.CommitInterval
	conf.SnapshotThreshold = raftTakesNone
	conf.TrailingLogs = n.cfg.TrailingLogs
	conf.NotifyCh = n.leadership
	conf.Logger = raftLogger(n.log)
	conf.NoLegacyTelemetry = true
	// The FSM recovers from its own database; raft replays only the log above
	// the last snapshot, of which the FSM skips what it has.
	conf.NoSnapshotRestoreOnStart = true
	// A node that is removed stays up as an outsider, so that its operator can
	// still ask it why.
	conf.ShutdownOnRemove = false

	log := &n.raftLog
	cached, err := raft.NewLogCache(logCacheSize, log)
	if err != nil {
		return fmt.Errorf("cache the raft log: %w", err)
	}
	n.stopwatch = convergence.NewStopwatch(time.Now)
	n.raftNet = n.transport.RaftTransport(conf.Logger, n.rules(cached))
	n.wireForRaft()
	n.storage.disk.Start() // raft may write its term before it has started
	n.raft, err = raft.NewRaft(conf, commitRecordingFSM{n.storage.fsm, n.storage.committed, n.stopwatch, n.cfg.Tracer != nil, n.cfg.beforeApply}, cached, log, n.storage.fsm.SnapshotStore(), contactRecorder{&n.snapshotGuard, n.roster})
	if err != nil {
		return fmt.Errorf("start raft: %w", err)
	}
	n.timeouts = raftTimeouts{raft: n.raft, log: n.log, heartbeat: n.cfg.HeartbeatTimeout, election: n.cfg.ElectionTimeout}
	n.syncs.voters.Patience = n.cfg.slowSyncPatience
	n.consensus.attach(n.raft)
	if err := n.progress.loadStartState(); err != nil {
		return err
	}
	return n.gate.raftStarted(n.identity.fresh)
}

// startSync starts the gossip and the comparison with the other nodes.
func (n *Node) startSync() (err error) {
	n.tracker, err = convergence.New(convergence.Config{
		DigestAt: n.storage.fsm.DigestAt, SkippedRanges: n.storage.fsm.SkippedRanges, Now: n.cfg.Now, Interval: n.cfg.SyncInterval,
		ProbeInterval: health.RenewInterval, Registerer: n.cfg.Registerer, Logger: n.log,
	})
	if err != nil {
		return fmt.Errorf("start the comparison of nodes: %w", err)
	}
	if err := n.stopwatch.Register(n.cfg.Registerer); err != nil {
		return err
	}
	host := n.cfg.AdvertiseHost
	if host == "" {
		if host, _, err = net.SplitHostPort(n.address); err != nil {
			return fmt.Errorf("node-to-node address %q: %w", n.address, err)
		}
	}
	n.wireReporter()
	n.reporter.announced = n.reporter.meta()
	n.gossip, err = gossip.Start(gossip.Config{
		NodeID: n.id, BindAddr: n.cfg.GossipAddr, Alone: n.cfg.Alone, AdvertiseAddr: host, Meta: n.reporter.announced, Logger: n.log,
		Key: n.cfg.GossipKey, SecondaryKeys: n.cfg.GossipSecondaryKeys,
		Shared: n.cfg.Shared, Now: n.cfg.Now, Network: n.cfg.Network, Admit: n.cfg.AdmitGossip,
		OnReport: func(r gossip.Report) {
			n.progress.noteReport(r)
			n.roster.Reported(r.Of(), r.Standing)
			n.tracker.Observe(r)
			n.stopwatch.Observe(r)
		},
		OnChange: func(m gossip.Member) {
			n.log.Info("member changed", "member", m.NodeID, "state", m.State)
			n.leaderWatch.notify()
		},
	})
	if err != nil {
		return fmt.Errorf("start gossip: %w", err)
	}
	n.peers.gossip = n.gossip
	n.reporter.gossip = n.gossip
	return nil
}
