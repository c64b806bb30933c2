package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/net/network"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// Node is one running node. Start makes it, Stop ends it. It only opens, connects and closes its parts, which
// are listed from the bottom up: a part calls only those that come before it, except that reader may call writer.
type Node struct {
	*nodeInfo
	services

	// Conditions: what higher parts record or switch, and many others look at.
	life       lifecycle
	divergence divergenceState
	removal    removalState
	promised   bootstrapPromise
	syncs      syncTimes
	timeouts   raftTimeouts
	silence    silencer

	// Base: the storage, and what is known of this node and of the cluster.
	storage   storage
	consensus consensusState
	identity  identityKeeper
	peers     peerDirectory

	// Log: what raft may do with its log and its votes.
	gate      raftGate
	repair    logRepair
	progress  progressKeeper
	keptLog   keptLog
	backupLog backupLog
	raftLog   logForRaft

	// State: how fresh it is, and its snapshots.
	readIndex     readIndexSource // gets one read index
	readRounds    readIndexer     // lets concurrent reads share it
	replayer      replayer
	snapshotGuard snapshotGuard
	snapshots     snapshotter
	scrubber      scrubber

	// Health and time.
	links  linkWatch
	lag    lagWatch
	health memberJudge
	clock  clusterClock

	// Requests: reads and writes.
	proposer     proposer
	space        spaceGate
	committer    committer
	reader       reader
	actLog       actLog
	writer       writer
	keyRegistrar keyRegistrar
	signOuts     signOuts

	// Leadership and the cluster version.
	changes       memberChanges
	format        formatRaiser
	termStart     termStarter
	handover      handover
	handoverWatch handoverWatch
	isolation     isolationWatch
	election      fastElection
	floorUpgrade  floorUpgrade

	// Membership and admission.
	guard      quorumGuard
	membership membership
	autopilot  autopilotRunner
	founder    founder
	discovery  discovery
	history    historyCheck

	// Operations.
	purger       purger
	backupSource backupSource
	jobHost      jobHost
	termWatch    termWatch
	actions      actionRouter

	// Status, and the answers to other nodes.
	survey    memberSurvey
	reporter  reporter
	status    statusView
	collector collector
	rpc       rpcHandler

	cancel   context.CancelFunc // ends nodeInfo.ctx
	loops    sync.WaitGroup
	stopOnce sync.Once
	stopErr  error
}

// services are what a node opens besides its storage, and hands to the parts that name them. Each is safe for
// concurrent use.
type services struct {
	identityFile *identity.File
	key          ed25519.PrivateKey       // signs receipts and console sessions
	transport    *transport.Transport     // the node-to-node port
	client       *transport.Client        // calls to other nodes
	raftNet      *transport.RaftTransport // raft's messages
	raft         *raft.Raft
	followers    *catchup.Followers // how far the leader's transfers to members that are behind have come
	gossip       *gossip.Gossip
	tracker      *convergence.Tracker   // the indexes and digests that the nodes report
	stopwatch    *convergence.Stopwatch // how long commits take to reach all nodes
	roster       *health.Roster         // which members answer, and what they say of their health
	acts         *acts.Recorder         // the audit records of administrative acts
	backups      *jobs.Backups          // the scheduled backups
	leadership   chan bool              // from raft: this node gained or lost leadership
	leaderWatch  *broadcast             // wakes whoever waits for news of a leader
}

// Start opens the data directory, listens, starts raft and gossip, and begins
// to join or form a cluster. It returns as soon as the node runs; Ready tells
// when it is part of a cluster.
func Start(ctx context.Context, cfg Config) (*Node, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.Default()
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Network = network.OrSystem(cfg.Network)
	if err := restoreFirst(ctx, &cfg); err != nil {
		return nil, err
	}
	names, err := cfg.awaitNames(ctx)
	if err != nil {
		return nil, err
	}
	m, err := newMetrics(cfg.Registerer)
	if err != nil {
		return nil, fmt.Errorf("register metrics: %w", err)
	}
	datadir.WarnOfForeign(cfg.DataDir, cfg.Logger)
	n, err := begin(ctx, cfg, m)
	if lost := (*partialDataError)(nil); errors.As(err, &lost) {
		if err := lost.resolve(&cfg); err != nil {
			return nil, err
		}
		n, err = begin(ctx, cfg, m)
	}
	if err != nil {
		return nil, err
	}
	n.run()
	for _, name := range names {
		n.loops.Go(func() { n.followName(name) })
	}
	return n, nil
}

// begin opens a node.
func begin(ctx context.Context, cfg Config, m *metrics) (*Node, error) {
	n := newNode(cfg, m)
	n.ctx, n.cancel = context.WithCancel(context.WithoutCancel(ctx))
	if err := n.open(); err != nil {
		if lost := (*partialDataError)(nil); errors.As(err, &lost) && !lost.asked {
			lost.peers = lost.peers || n.storage.hasPeers()
		}
		return nil, datadir.ExplainDenied(cfg.DataDir, errors.Join(err, n.close()))
	}
	return n, nil
}

// run starts the parts that work in the background. Each returns when the node stops and its goroutines have ended.
func (n *Node) run() {
	n.loops.Go(n.termWatch.watchLeader)
	n.loops.Go(n.progress.keepSavingProgress)
	n.loops.Go(n.replayer.replay)
	n.loops.Go(n.snapshots.run)
	n.loops.Go(n.scrubber.scrub)
	n.loops.Go(n.links.run)
	n.loops.Go(n.lag.run)
	n.loops.Go(n.isolation.run)
	n.loops.Go(n.writer.keepPublishingActs)
	n.loops.Go(n.keyRegistrar.registerKey)
	n.loops.Go(n.signOuts.keepPublishingSignOuts)
	n.loops.Go(n.format.followFormat)
	n.loops.Go(n.handoverWatch.run)
	n.loops.Go(n.election.run)
	n.loops.Go(n.floorUpgrade.watchOlderMembers)
	n.loops.Go(n.discovery.discover)
	n.loops.Go(n.history.resolveDivergences)
	n.loops.Go(n.purger.keepPurged)
	n.loops.Go(n.jobHost.run)
	n.loops.Go(n.reporter.report)
	n.transport.Serve(&n.rpc)
	n.log.Info("started", "cluster_addr", n.address, "gossip_addr", n.gossip.Addr(), "cluster", n.identity.ClusterID(),
		"applied", n.storage.fsm.AppliedIndex(), "last_log", n.raft.LastIndex())
}
