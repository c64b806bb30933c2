package node

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/catchup"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/jobs"
)

// This file gives each part what it needs. The parts are fields of Node, so a part can be given the address of
// one that is wired later, as long as it does not call it before then. Node.open sets the order.

// newNode returns a node with the parts that are needed to open its data directory.
func newNode(cfg Config, m *metrics) *Node {
	info := &nodeInfo{cfg: cfg, metrics: m, tracer: tracing.OrNone(cfg.Tracer), started: time.Now(), process: rand.Uint64()}
	n := &Node{nodeInfo: info}
	n.leadership = make(chan bool, 16)
	n.leaderWatch = newBroadcast()
	n.roster = health.NewRoster(n.contactLimit(), time.Now)
	n.divergence = divergenceState{nodeInfo: n.nodeInfo, leaderWatch: n.leaderWatch}
	n.storage = storage{
		nodeInfo: n.nodeInfo, divergence: &n.divergence, syncs: &n.syncs, silence: &n.silence, life: &n.life,
		scrubNow: make(chan struct{}, 1),
	}
	return n
}

// wireToDirectory wires the parts that are used before the log and the state are open.
func (n *Node) wireToDirectory() {
	n.life = lifecycle{nodeInfo: n.nodeInfo, files: n.storage.files, failed: make(chan struct{})}
	n.signOuts = signOuts{nodeInfo: n.nodeInfo, files: n.storage.files, consensus: &n.consensus, reader: &n.reader, writer: &n.writer}
}

// wireToStores wires the parts that need only the open log and state.
func (n *Node) wireToStores() {
	n.consensus = consensusState{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, leaderWatch: n.leaderWatch, divergence: &n.divergence,
		removal: &n.removal,
	}
	n.identity = identityKeeper{
		nodeInfo: n.nodeInfo, files: n.storage.files, logs: n.storage.logs, fsm: n.storage.fsm, identityFile: n.identityFile,
		consensus: &n.consensus, storage: &n.storage, promised: &n.promised,
	}
	n.gate = raftGate{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, floor: n.storage.floor, consensus: &n.consensus,
		peers: &n.peers, divergence: &n.divergence, unknownCaller: make(chan struct{}, 1),
	}
	n.repair = logRepair{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, storage: &n.storage, gate: &n.gate,
	}
	n.actLog = actLog{fsm: n.storage.fsm, consensus: &n.consensus, committer: &n.committer, reader: &n.reader}
	n.signOuts.fsm = n.storage.fsm
}

// wireToTransport wires the parts that are needed once the node listens and knows its member id.
func (n *Node) wireToTransport() {
	n.followers = catchup.New(catchup.Config{
		Now: time.Now, BytesAfter: n.storage.logs.BytesAfter, Log: n.log,
		LastReceipt: func(id raft.ServerID) time.Time { return n.raftNet.LastReceipt(id) },
	})
	n.peers = peerDirectory{
		nodeInfo: n.nodeInfo, client: n.client, roster: n.roster, consensus: &n.consensus, identity: &n.identity,
	}
	n.keptLog = keptLog{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, followers: n.followers, consensus: &n.consensus,
		storage: &n.storage,
	}
	n.backupLog = backupLog{nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, storage: &n.storage}
	n.replayer = replayer{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, committed: n.storage.committed, fsm: n.storage.fsm,
		leaderWatch: n.leaderWatch, consensus: &n.consensus, readRounds: &n.readRounds, storage: &n.storage,
		identity: &n.identity, gate: &n.gate,
	}
}

// wireForRaft wires the remaining parts that raft and the watch over the disk call as soon as they start.
func (n *Node) wireForRaft() {
	n.silence = silencer{nodeInfo: n.nodeInfo, transport: n.transport, raftNet: n.raftNet, leaderWatch: n.leaderWatch}
	n.progress = progressKeeper{
		nodeInfo: n.nodeInfo, files: n.storage.files, logs: n.storage.logs, raftNet: n.raftNet, consensus: &n.consensus,
		gate: &n.gate,
	}
	n.raftLog = logForRaft{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, raftNet: n.raftNet, consensus: &n.consensus, life: &n.life, syncs: &n.syncs,
		keptLog: &n.keptLog, backupLog: &n.backupLog, storage: &n.storage, Store: n.storage.logs,
	}
	n.snapshotGuard = snapshotGuard{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, followers: n.followers, consensus: &n.consensus,
		peers: &n.peers, replayer: &n.replayer, life: &n.life, storage: &n.storage,
		RaftTransport: n.raftNet, outdated: make(chan uint64, 1),
	}
}

// wireReporter comes before the gossip starts, which needs a first description of this node.
func (n *Node) wireReporter() {
	n.peers.tracker = n.tracker
	n.reporter = reporter{
		nodeInfo: n.nodeInfo, files: n.storage.files, fsm: n.storage.fsm, tracker: n.tracker, stopwatch: n.stopwatch, roster: n.roster,
		consensus: &n.consensus, storage: &n.storage, progress: &n.progress, lag: &n.lag, history: &n.history,
		identity: &n.identity, replayer: &n.replayer,
	}
}

// wireObservers wires the parts that follow the state, the lag, the members and their clocks.
func (n *Node) wireObservers() {
	n.readIndex = readIndexSource{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, client: n.client, raftNet: n.raftNet, leaderWatch: n.leaderWatch,
		consensus: &n.consensus, peers: &n.peers, removal: &n.removal, identity: &n.identity, gate: &n.gate,
		raftLog: &n.raftLog,
	}
	n.snapshots = snapshotter{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, logs: n.storage.logs, fsm: n.storage.fsm, raft: n.raft,
		followers: n.followers, consensus: &n.consensus, timeouts: &n.timeouts, snapshotGuard: &n.snapshotGuard,
		storage: &n.storage, keptLog: &n.keptLog, backupLog: &n.backupLog, life: &n.life,
	}
	n.scrubber = scrubber{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, snapshots: &n.snapshots, storage: &n.storage,
	}
	n.links = linkWatch{
		nodeInfo: n.nodeInfo, client: n.client, roster: n.roster, consensus: &n.consensus, peers: &n.peers,
		identity: &n.identity, voters: map[string]voterLink{},
	}
	n.lag = lagWatch{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, floor: n.storage.floor, roster: n.roster,
		leaderWatch: n.leaderWatch, consensus: &n.consensus, life: &n.life, removal: &n.removal, replayer: &n.replayer,
		links: &n.links, readIndex: &n.readIndex,
	}
	n.health = memberJudge{
		nodeInfo: n.nodeInfo, roster: n.roster, consensus: &n.consensus, peers: &n.peers, storage: &n.storage,
		keptLog: &n.keptLog, lag: &n.lag,
	}
	n.clock = clusterClock{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, logs: n.storage.logs, consensus: &n.consensus, peers: &n.peers, syncs: &n.syncs,
		links: &n.links,
	}
	n.readIndex.confirmer = n.readIndex.newLeadershipCheck()
	n.readRounds.round = n.readIndex.fetchReadIndex
	n.lag.startMeters()
}

func (n *Node) wireReadsAndWrites() {
	n.proposer = proposer{nodeInfo: n.nodeInfo, fsm: n.storage.fsm, raft: n.raft, clock: &n.clock}
	n.committer = committer{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, floor: n.storage.floor, client: n.client,
		leaderWatch: n.leaderWatch, consensus: &n.consensus, identity: &n.identity, proposer: &n.proposer, space: &n.space,
	}
	n.reader = reader{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, floor: n.storage.floor, key: n.key,
		consensus: &n.consensus, storage: &n.storage, writer: &n.writer, readIndex: &n.readIndex, readRounds: &n.readRounds,
		replayer: &n.replayer, lag: &n.lag, clock: &n.clock,
	}
	n.writer = writer{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, floor: n.storage.floor, acts: n.acts,
		leaderWatch: n.leaderWatch, consensus: &n.consensus, life: &n.life, clock: &n.clock, proposer: &n.proposer,
		space: &n.space, committer: &n.committer, reader: &n.reader,
	}
	n.keyRegistrar = keyRegistrar{
		nodeInfo: n.nodeInfo, floor: n.storage.floor, leaderWatch: n.leaderWatch, identity: &n.identity, replayer: &n.replayer,
		reader: &n.reader,
	}
	n.committer.batcher = newBatcher(n.cfg.MaxQueuedClaims, n.committer.commitGroup)
}

func (n *Node) wireLeadership() {
	n.changes = memberChanges{
		floor: n.storage.floor, raft: n.raft, acts: n.acts, consensus: &n.consensus, clock: &n.clock, proposer: &n.proposer,
		lock: make(chan struct{}, 1),
	}
	n.format = formatRaiser{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, floor: n.storage.floor, gossip: n.gossip, acts: n.acts,
		leaderWatch: n.leaderWatch, consensus: &n.consensus, clock: &n.clock, proposer: &n.proposer, changes: &n.changes,
		peers: &n.peers,
	}
	n.termStart = termStarter{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, leaderWatch: n.leaderWatch, consensus: &n.consensus, clock: &n.clock,
		life: &n.life, identity: &n.identity, proposer: &n.proposer, format: &n.format,
	}
	n.handover = handover{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, raft: n.raft, followers: n.followers, ownSyncs: &n.syncs.own,
		voterSyncs: &n.syncs.voters, acts: n.acts, leaderWatch: n.leaderWatch, consensus: &n.consensus, peers: &n.peers,
		timeouts: &n.timeouts, clock: &n.clock, changes: &n.changes, termStart: &n.termStart, health: &n.health,
		links: &n.links,
	}
	n.handoverWatch = handoverWatch{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, ownSyncs: &n.syncs.own, voterSyncs: &n.syncs.voters,
		consensus: &n.consensus, peers: &n.peers, storage: &n.storage, space: &n.space, timeouts: &n.timeouts, clock: &n.clock,
		handover: &n.handover,
	}
	n.isolation = isolationWatch{
		nodeInfo: n.nodeInfo, consensus: &n.consensus, silence: &n.silence, gate: &n.gate, health: &n.health, links: &n.links,
	}
	n.election = fastElection{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, client: n.client, raftNet: n.raftNet, leaderWatch: n.leaderWatch,
		consensus: &n.consensus, peers: &n.peers, life: &n.life, divergence: &n.divergence, gate: &n.gate, clock: &n.clock, timeouts: &n.timeouts,
	}
	n.floorUpgrade = floorUpgrade{
		nodeInfo: n.nodeInfo, floor: n.storage.floor, consensus: &n.consensus, peers: &n.peers, storage: &n.storage,
		identity: &n.identity, changes: &n.changes, format: &n.format,
	}
}

func (n *Node) wireMembership() {
	n.guard = quorumGuard{
		nodeInfo: n.nodeInfo, ownSyncs: &n.syncs.own, consensus: &n.consensus, peers: &n.peers, health: &n.health, proposer: &n.proposer,
	}
	n.membership = membership{
		nodeInfo: n.nodeInfo, raft: n.raft, consensus: &n.consensus, peers: &n.peers, proposer: &n.proposer, format: &n.format,
		identity: &n.identity, health: &n.health, guard: &n.guard, changes: &n.changes,
	}
	n.autopilot = autopilotRunner{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, roster: n.roster, consensus: &n.consensus, peers: &n.peers,
		identity: &n.identity, health: &n.health, membership: &n.membership,
	}
	n.founder = founder{
		nodeInfo: n.nodeInfo, client: n.client, raft: n.raft, consensus: &n.consensus,
		timeouts: &n.timeouts, gate: &n.gate, promised: &n.promised, identity: &n.identity,
	}
	n.discovery = discovery{
		nodeInfo: n.nodeInfo, client: n.client, gossip: n.gossip, leaderWatch: n.leaderWatch, consensus: &n.consensus,
		peers: &n.peers, life: &n.life, promised: &n.promised, progress: &n.progress, replayer: &n.replayer,
		membership: &n.membership, founder: &n.founder, removal: &n.removal, identity: &n.identity, gate: &n.gate,
	}
	n.history = historyCheck{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, client: n.client, tracker: n.tracker, consensus: &n.consensus,
		peers: &n.peers, storage: &n.storage, handover: &n.handover, life: &n.life, divergence: &n.divergence,
		identity: &n.identity,
	}
}

// wireOperations wires purges, backups, the leader's jobs and the actions of operators.
func (n *Node) wireOperations() {
	n.backups = &jobs.Backups{Schedule: n.cfg.Backups, Source: &n.jobHost, Poll: n.cfg.SyncInterval, Now: n.cfg.Now, Log: n.log}
	n.purger = purger{
		nodeInfo: n.nodeInfo, files: n.storage.files, disk: n.storage.disk, logs: n.storage.logs, fsm: n.storage.fsm,
		identityFile: n.identityFile, followers: n.followers, acts: n.acts, consensus: &n.consensus, peers: &n.peers,
		life: &n.life, divergence: &n.divergence, proposer: &n.proposer, storage: &n.storage, replayer: &n.replayer,
		snapshots: &n.snapshots, backups: n.backups,
	}
	n.backupSource = backupSource{
		nodeInfo: n.nodeInfo, logs: n.storage.logs, fsm: n.storage.fsm, acts: n.acts, reader: &n.reader, purger: &n.purger,
		backupLog: &n.backupLog,
	}
	n.jobHost = jobHost{
		nodeInfo: n.nodeInfo, fsm: n.storage.fsm, floor: n.storage.floor, acts: n.acts, consensus: &n.consensus, life: &n.life,
		identity: &n.identity, space: &n.space, reader: &n.reader, writer: &n.writer, backupSource: &n.backupSource,
	}
	n.termWatch = termWatch{
		nodeInfo: n.nodeInfo, raft: n.raft, backups: n.backups, leadership: n.leadership, leaderWatch: n.leaderWatch,
		consensus: &n.consensus, termStart: &n.termStart, floorUpgrade: &n.floorUpgrade, autopilot: &n.autopilot,
		writer: &n.writer,
	}
	n.actions = actionRouter{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, floor: n.storage.floor, acts: n.acts, leaderWatch: n.leaderWatch,
		consensus: &n.consensus, peers: &n.peers, life: &n.life, removal: &n.removal, snapshots: &n.snapshots,
		format: &n.format, handover: &n.handover, autopilot: &n.autopilot, purger: &n.purger, identity: &n.identity,
		membership: &n.membership,
	}
	n.jobHost.truth = jobs.NewTruth(&n.jobHost, n.cfg.Foreground, n.log)
}

func (n *Node) wireStatus() {
	examine := func(ctx context.Context) ([]byte, error) { return n.cfg.Examine(ctx, n) }
	n.survey = memberSurvey{
		nodeInfo: n.nodeInfo, client: n.client, consensus: &n.consensus, peers: &n.peers, identity: &n.identity,
		reader: &n.reader, actions: &n.actions, examine: examine,
	}
	n.status = statusView{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, fsm: n.storage.fsm, gossip: n.gossip, tracker: n.tracker, backups: n.backups,
		consensus: &n.consensus, divergence: &n.divergence, removal: &n.removal, lag: &n.lag, health: &n.health,
		clock: &n.clock, keyRegistrar: &n.keyRegistrar, format: &n.format, discovery: &n.discovery, reporter: &n.reporter,
		life: &n.life, storage: &n.storage, identity: &n.identity, replayer: &n.replayer, peers: &n.peers,
	}
	n.collector = collector{
		nodeInfo: n.nodeInfo, disk: n.storage.disk, logs: n.storage.logs, fsm: n.storage.fsm, acts: n.acts, backups: n.backups,
		consensus: &n.consensus, peers: &n.peers, divergence: &n.divergence, clock: &n.clock, space: &n.space,
		purger: &n.purger, health: &n.health, allBackups: acts.BackupRecord{WithLogs: true},
	}
	n.rpc = rpcHandler{
		nodeInfo: n.nodeInfo, raftNet: n.raftNet, gossip: n.gossip, roster: n.roster, consensus: &n.consensus, syncs: &n.syncs,
		storage: &n.storage, gate: &n.gate, progress: &n.progress, readIndex: &n.readIndex, readRounds: &n.readRounds,
		health: &n.health, committer: &n.committer, writer: &n.writer, election: &n.election, membership: &n.membership,
		history: &n.history, purger: &n.purger, actions: &n.actions, survey: &n.survey, identity: &n.identity,
		founder: &n.founder, links: &n.links,
	}
}
