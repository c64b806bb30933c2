// Package node is one running StemeDB node. It connects raft, the state machine, the transport and
// the gossip. The layers above it write with Write and read with Read.
//
// # The parts
//
// A part may call those to its left and those in the rows below it. The one exception is that the
// reader may call the writer, since a few reads need an entry in the log. A caller may also pass a
// callback down, as lagWatch does when it renews a read index.
//
//	status       memberSurvey  reporter  statusView  collector  rpcHandler
//	    ↓
//	operations   purger  backupSource  jobHost  termWatch  actionRouter
//	    ↓
//	membership   quorumGuard  membership  autopilotRunner  founder  discovery  historyCheck
//	    ↓
//	leadership   memberChanges  formatRaiser  termStarter  handover  handoverWatch  isolationWatch  fastElection  floorUpgrade
//	    ↓
//	requests     proposer  spaceGate  committer  reader  actLog  writer  keyRegistrar  signOuts
//	    ↓
//	health       linkWatch  lagWatch  memberJudge  clusterClock
//	    ↓
//	state        readIndexSource  readIndexer  replayer  snapshotGuard  snapshotter  scrubber
//	    ↓
//	log          raftGate  logRepair  progressKeeper  keptLog  backupLog  logForRaft
//	    ↓
//	base         storage  consensusState  identityKeeper  peerDirectory
//	    ↓
//	conditions   lifecycle  divergenceState  removalState  bootstrapPromise  syncTimes  raftTimeouts  silencer
//
// Each part is a type, and its comment states the invariants that it keeps. Its fields come in three
// groups: the stores and services that it uses, the other parts that it calls, and its own state.
// Another part is named by an interface with only the methods that are called, and under the name that
// it has in Node. Only consensusState and peerDirectory are passed whole, because nearly all parts
// ask them questions. Where parts share something that another one has made, such as the stores of
// storage or the meters of syncTimes, Node hands it to each of them. No part calls Node. A part that
// works in the background starts its own goroutines, and waits for them when the node stops. On a
// node that is Alone, the frequent loops pause while nothing happens (node_idle.go).
//
// Node only opens the parts from the disk upwards (node_open.go), connects them (node_wiring.go), passes
// on the calls of the layers above (node_api.go), and stops them (node_stop.go).
//
// The packages below this one store the raft log (raftlog), say how much of it followers need
// (catchup), watch the disk (disk), identify and lock a data directory (identity, datadir), make and
// restore backups (backup, recovery), do the leader's background work (jobs), measure lag and
// judge the members (health), say which changes of the voters are safe (quorum), and what a node with
// old data may do (floor).
//
// # Rules for all parts
//
//   - Every raft future is awaited together with a context, since it may never resolve while there
//     is no quorum.
//   - The node listens, dials and looks names up only through Config.Network, and a lock that it holds
//     while it waits for other nodes is a network.Mutex or a channel. Tests in simulated time rely on both.
//   - The data that higher layers share between nodes (Config.Shared) is carried, and never interpreted.
//
// # Hazards of hashicorp/raft
//
// HAZARDS.md lists the library's open reports, each with the test that guards against it. The
// guards are in transport/raft_inbound.go, and in raftGate, snapshotGuard, logForRaft and termStarter.
//
// # Edge cases
//
//   - A name answers a bootstrap when all its IPv4 or all its IPv6 addresses do. A node that has met a member waits
//     until that member answers again.
//   - A leader makes way if it cannot connect to a majority for 4 seconds, that majority has fallen behind, and the
//     others have a majority without it.
//
// # What it must never do
//
// Verify signatures, compute an answer or know HTTP. Claims arrive verified, the state machine
// determines their outcome, and the API talks to clients.
package node
