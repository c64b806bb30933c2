package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/network"
	"github.com/stemedb/stemedb/internal/tracing"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// Node is one running node. Start makes it, Stop ends it.
type Node struct {
	cfg         Config
	id          string      // the node's name
	member      string      // its id among the members of the cluster (see findMember)
	memberKnown atomic.Bool // member is set
	fresh       bool        // its log held nothing when the process started
	process     uint64      // a random number
	key         ed25519.PrivateKey
	address     string // node-to-node address that the others use
	log         *slog.Logger
	metrics     *metrics
	tracer      trace.Tracer
	started     time.Time

	ctx    context.Context // ends when the node stops
	cancel context.CancelFunc
	loops  sync.WaitGroup
	truth  *jobs.Truth

	lock          io.Closer
	files         *disk.Files
	disk          *disk.Watch
	freer         disk.Freer // of what routine snapshots replace
	logs          *raftlog.Store
	committed     *raftlog.Committed
	fsm           *fsm.FSM
	transport     *transport.Transport
	client        *transport.Client
	raftNet       *transport.RaftTransport
	snapshotGuard *snapshotGuard
	followers     *catchup.Followers
	raft          *raft.Raft
	running       atomic.Pointer[raft.Raft] // the same, for callbacks, which raft may make before it is set
	gossip        *gossip.Gossip
	tracker       *convergence.Tracker

	batcher           *batcher
	reads             *readIndexer
	confirmer         *leadershipCheck
	lag               *lagWatch
	leadership        chan bool // from raft: this node gained or lost leadership
	leaderWatch       *broadcast
	appliedTerm       atomic.Uint64 // newest term that this node leads or led and whose first entry it applied
	membersChanged    atomic.Uint64 // log index of the last configuration that this process has appended
	lastLeader        atomic.Pointer[string]
	promised          bootstrapPromise
	founding          atomic.Bool // this node is writing the configuration of a new cluster
	joined            atomic.Bool // the leader has added this node since it started
	gate              raftGate
	atStart           startState
	progress          progressStore
	signOuts          signOuts
	acts              *acts.Recorder
	processes         memberProcesses
	addresses         memberAddresses
	changes           memberChanges
	proposedFormat    atomic.Uint32 // highest that this node proposed as leader
	formatWait        formatWait
	floor             *floor.Gate
	served            uint64                // the last entry that earlier processes are known to have served, 0 if all up to it was applied
	replaying         atomic.Bool           // entries up to served are being applied
	notRecovered      atomic.Pointer[error] // why less may be applied than they have served
	recovered         atomic.Bool
	recoveredAt       atomic.Uint64 // the log index at which it had caught up
	keyRegistered     atomic.Bool   // the log has the node's key for receipts
	announced         gossip.Meta   // what gossip says of this node; only the report loop uses it
	clusterID         atomic.Pointer[string]
	identityFile      *identity.File
	roster            *health.Roster
	clocks            peerClocks
	syncs             syncTimes
	timeouts          *raftTimeouts
	autopilotDelegate atomic.Pointer[autopilotDelegate] // while this node leads
	removal           removalState
	divergence        divergenceState
	obstacles         atomic.Pointer[string] // what kept discover from the others when it last tried
	noSpace           atomic.Pointer[error]  // what writes are refused with for want of space
	scrubNow          chan struct{}          // has something when a snapshot is damaged

	purging      purgeProgress
	erasing      erasure.Progress
	heardErasure atomic.Uint64 // the highest PurgeIndex that another member has told of

	backups   *jobs.Backups
	backingUp atomic.Bool
	stopping  atomic.Bool
	stopOnce  sync.Once
	stopErr   error
	failOnce  sync.Once
	failed    chan struct{}
	failure   atomic.Pointer[error]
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
	n := &Node{
		cfg: cfg, metrics: m, tracer: tracing.OrNone(cfg.Tracer), started: time.Now(), process: rand.Uint64(),
		leadership: make(chan bool, 16), gate: raftGate{unknownCaller: make(chan struct{}, 1)}, changes: memberChanges{lock: make(chan struct{}, 1)}, leaderWatch: newBroadcast(), failed: make(chan struct{}), scrubNow: make(chan struct{}, 1),
	}
	n.floor = floor.New(floorState{n})
	n.roster = health.NewRoster(n.contactLimit(), time.Now)
	n.ctx, n.cancel = context.WithCancel(context.WithoutCancel(ctx))
	if err := n.open(); err != nil {
		if lost := (*partialDataError)(nil); errors.As(err, &lost) && !lost.asked {
			lost.peers = lost.peers || n.hasPeers()
		}
		return nil, datadir.ExplainDenied(cfg.DataDir, errors.Join(err, n.close()))
	}
	return n, nil
}

// open brings up the parts from the disk upwards.
func (n *Node) open() (err error) {
	cfg := &n.cfg
	if n.lock, err = datadir.Lock(cfg.DataDir); err != nil {
		return err
	}
	if n.files, err = disk.HoldDir(cfg.DataDir); err != nil {
		return fmt.Errorf("open the data directory: %w", err)
	}
	if recovery.Interrupted(cfg.DataDir) {
		return fmt.Errorf("%w: repeat it, or give another --data-dir than %s", recovery.ErrInterrupted, cfg.DataDir)
	}
	if err := disk.Below(cfg.DataDir).Probe(disk.ProvingBytes); err != nil {
		return fmt.Errorf("the disk of the data directory cannot be written: make space, or repair it: %w", err)
	}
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
	if who.ClusterID != "" {
		n.clusterID.Store(&who.ClusterID)
	}
	n.log = cfg.Logger.With("node", n.id)
	if n.key, err = signingKey(cfg); err != nil {
		return err
	}
	if err := errors.Join(n.loadSignOuts(), n.openActs()); err != nil {
		return err
	}
	n.disk = n.watchDisk()
	if err := n.openLog(); err != nil {
		return err
	}
	if err := n.openState(); err != nil {
		return err
	}
	if err := errors.Join(n.loadLogDeficit(), n.repairLog()); err != nil {
		return err
	}
	if stored := n.storedClusterID(); stored != "" && who.ClusterID != "" && stored != who.ClusterID {
		return fmt.Errorf("the data directory is that of cluster %s and calls itself %s: a recovery was interrupted; run `stemedb recover` again", stored, who.ClusterID)
	}
	n.transport, err = transport.Listen(transport.Config{
		Addr: cfg.ClusterAddr, Alone: cfg.Alone, Advertise: cfg.AdvertiseHost, TLS: cfg.TLS, Network: cfg.Network, Logger: n.log,
		ClusterID: n.ClusterID, Member: n.knownMemberID, Unnamed: func() bool { return !n.floor.Reached() },
	})
	if err != nil {
		return fmt.Errorf("listen for the other nodes: %w", err)
	}
	n.address = n.transport.Addr()
	n.client = n.transport.Client()
	if err := n.findMember(); err != nil {
		return err
	}
	n.memberKnown.Store(true)
	if err := n.openCommitted(); err != nil {
		return err
	}
	if err := n.dropReplacedLog(); err != nil {
		return fmt.Errorf("finish the installation of a snapshot: %w", err)
	}
	if err := n.startRaft(); err != nil {
		return err
	}
	if err := n.checkAlone(); err != nil {
		return err
	}
	if err := n.startSync(); err != nil {
		return err
	}
	n.reads = &readIndexer{round: n.fetchReadIndex}
	n.confirmer = n.newLeadershipCheck()
	n.lag = newLagWatch(n)
	n.backups = &jobs.Backups{Schedule: cfg.Backups, Source: jobHost{n}, Poll: cfg.SyncInterval, Now: cfg.Now, Log: n.log}
	n.batcher = newBatcher(cfg.MaxQueuedClaims, n.commitGroup)
	if cfg.Registerer != nil {
		if err := cfg.Registerer.Register(n); err != nil {
			return fmt.Errorf("register metrics: %w", err)
		}
	}
	return nil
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

	log := logForRaft{n.logs, n}
	cached, err := raft.NewLogCache(logCacheSize, log)
	if err != nil {
		return fmt.Errorf("cache the raft log: %w", err)
	}
	n.snapshotGuard = &snapshotGuard{n: n, outdated: make(chan uint64, 1)}
	n.followers = n.newFollowers()
	network := n.transport.RaftTransport(conf.Logger, n.rules(cached))
	n.raftNet, n.snapshotGuard.RaftTransport = network, network
	n.disk.Start() // raft may write its term before it has started
	n.raft, err = raft.NewRaft(conf, commitRecordingFSM{n.fsm, n.committed, n.cfg.Tracer != nil, n.cfg.beforeApply}, cached, log, n.fsm.SnapshotStore(), contactRecorder{n.snapshotGuard, n.roster})
	if err != nil {
		return fmt.Errorf("start raft: %w", err)
	}
	n.timeouts = &raftTimeouts{raft: n.raft, log: n.log, heartbeat: n.cfg.HeartbeatTimeout, election: n.cfg.ElectionTimeout}
	n.syncs.voters.Patience = n.cfg.slowSyncPatience
	n.running.Store(n.raft)
	return n.loadStartState()
}

// loadStartState reads where this member's log ended and what it lacks, and lets raft hear the others if the node
// is a member already.
func (n *Node) loadStartState() error {
	n.atStart.logPosition = n.lastLogPosition()
	n.gate.meet(n.member) // it tells itself to stand for election
	n.gate.firstStart = n.fresh && n.member != n.id
	starts, err := n.logs.GetUint64([]byte(raftlog.KeyStarts))
	if err != nil {
		return fmt.Errorf("read the number of starts: %w", err)
	}
	if err := errors.Join(n.countStart(starts+1), n.loadLogDeficit()); err != nil {
		return err
	}
	if err := n.progress.load(n.cfg.DataDir); err != nil {
		n.log.Warn("what this node remembers of others is lost", "error", err)
	}
	if !n.fresh {
		n.gate.admit()
	}
	return nil
}

// startSync starts the gossip and the comparison with the other nodes.
func (n *Node) startSync() (err error) {
	n.tracker, err = convergence.New(convergence.Config{
		DigestAt: n.fsm.DigestAt, Now: n.cfg.Now, Interval: n.cfg.SyncInterval,
		Registerer: n.cfg.Registerer, Logger: n.log,
	})
	if err != nil {
		return fmt.Errorf("start the comparison of nodes: %w", err)
	}
	host := n.cfg.AdvertiseHost
	if host == "" {
		if host, _, err = net.SplitHostPort(n.address); err != nil {
			return fmt.Errorf("node-to-node address %q: %w", n.address, err)
		}
	}
	n.announced = n.meta()
	n.gossip, err = gossip.Start(gossip.Config{
		NodeID: n.id, BindAddr: n.cfg.GossipAddr, Alone: n.cfg.Alone, AdvertiseAddr: host, Meta: n.announced, Logger: n.log,
		Key: n.cfg.GossipKey, SecondaryKeys: n.cfg.GossipSecondaryKeys,
		Shared: n.cfg.Shared, Now: n.cfg.Now, Network: n.cfg.Network,
		OnReport: func(r gossip.Report) {
			n.progress.note(r)
			n.roster.Reported(r.Of(), r.Standing)
			n.tracker.Observe(r)
		},
		OnChange: func(m gossip.Member) {
			n.log.Info("member changed", "member", m.NodeID, "state", m.State)
			n.leaderWatch.notify()
		},
	})
	if err != nil {
		return fmt.Errorf("start gossip: %w", err)
	}
	return nil
}

// run starts the loops of a node that is open.
func (n *Node) run() {
	n.loops.Go(n.watchLeader)
	n.loops.Go(n.replay)
	n.loops.Go(n.watchOlderMembers)
	n.loops.Go(n.followFormat)
	n.loops.Go(n.watchSpace)
	n.loops.Go(n.watchClock)
	n.loops.Go(n.watchSyncs)
	n.loops.Go(n.takeSnapshots)
	n.loops.Go(n.freeReplacedFiles)
	n.loops.Go(n.watchKeptLog)
	n.loops.Go(n.scrub)
	n.loops.Go(n.keepPurged)
	n.loops.Go(n.watchLeaderProcess)
	n.loops.Go(n.discover)
	n.loops.Go(n.lag.run)
	n.loops.Go(n.report)
	n.loops.Go(n.keepSavingProgress)
	n.loops.Go(n.resolveDivergences)
	n.loops.Go(n.registerKey)
	n.loops.Go(n.keepPublishingSignOuts)
	n.loops.Go(n.keepPublishingActs)
	n.loops.Go(func() { jobs.KeepTrust(n.ctx, jobHost{n}, n.cfg.TrustInterval, n.log) })
	n.truth = jobs.NewTruth(jobHost{n}, n.cfg.Foreground, n.log)
	n.loops.Go(func() { n.truth.Keep(n.ctx, n.cfg.KeepTruth, n.cfg.TruthInterval) })
	n.transport.Serve(rpcHandler{n})
	n.log.Info("started", "cluster_addr", n.address, "gossip_addr", n.gossip.Addr(), "cluster", n.ClusterID(),
		"applied", n.fsm.AppliedIndex(), "last_log", n.raft.LastIndex())
}

func (n *Node) meta() gossip.Meta {
	return gossip.Meta{
		NodeID: n.id, MemberID: n.memberID(), ClusterID: n.ClusterID(), ClusterAddr: n.address, HTTPAddr: n.cfg.HTTPAdvertise,
		Version: n.cfg.Version, CommandFormat: fsm.FormatVersion, NonVoter: n.nonVoter(), Disk: n.diskState(),
		Recovering: n.notServing() != nil, Search: n.searchState(),
	}
}

// ID is the node's name.
func (n *Node) ID() string { return n.id }

// Addr is the node-to-node address that the other nodes use.
func (n *Node) Addr() string { return n.address }

// ClusterID names the cluster that this node belongs to; "" before it belongs
// to one.
func (n *Node) ClusterID() string {
	if id := n.clusterID.Load(); id != nil {
		return *id
	}
	id := n.storedClusterID()
	if id != "" {
		n.clusterID.Store(&id)
	}
	return id
}

// storedClusterID is the cluster's name as this node's state has it.
func (n *Node) storedClusterID() string {
	view, err := n.fsm.View()
	if err != nil {
		return ""
	}
	defer view.Close()
	return view.ClusterID()
}

// leads tells whether this node leads and can: raft does not notice that its disk
// is in trouble, and goes on to call itself leader when the others have another. Nor does
// it notice that there is no state, or one of another history than the cluster's.
func (n *Node) leads() bool {
	return n.raft.State() == raft.Leader && n.disk.Err() == nil && n.fsm.Incomplete() == nil && n.divergence.err() == nil
}

// knownLeader is the name of the leader as this node knows it, "" if it knows none: itself only
// while its disk lets it lead.
func (n *Node) knownLeader() string {
	_, leader := n.raft.LeaderWithID()
	if string(leader) == n.member && (n.disk.Err() != nil || n.divergence.err() != nil) {
		return ""
	}
	return identity.NameOf(leader)
}
