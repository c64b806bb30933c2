// Package node is one running StemeDB node. It connects raft, the state machine, the transport and
// the gossip. The layers above it write with Write and read with Read.
//
// # Where to look
//
// The consensus code is one package, and the prefix of a file names its part.
//
//   - node*.go: starting and stopping. node.go opens the parts from the disk upwards.
//   - member_*.go: founding and joining a cluster, changing its members, and keeping a member that
//     has lost data out of elections.
//   - leader_*.go: elections, the start of a term, and handing leadership over.
//   - write*.go: the group commit, and proposing or forwarding a group.
//   - read*.go: consistency levels and the read index.
//   - disk_*.go: the log, the state and snapshots as the node uses them, their repair, and what
//     happens when the disk is full, hangs or fails.
//   - erasure_*.go: purging erased content from the files.
//   - status_*.go and metrics*.go: health, readiness, and reports to other nodes and to the doctor.
//   - upgrade_*.go: rolling upgrades, and data of an older command format.
//   - clock_skew.go: clocks that are wrong.
//
// The packages below this one store the raft log (raftlog), say how much of it followers need
// (catchup), watch the disk (disk), identify and lock a data directory (identity, datadir), make and
// restore backups (backup, recovery), do the leader's background work (jobs), measure lag and
// judge the members (health), and say what a node with old data may do (floor).
//
// # What it owns
//
//   - The life of the node. One command line serves the first start, a restart and scaling up. A
//     node with state resumes, and a node without state looks for a cluster to join. It founds a
//     cluster only if BootstrapExpect nodes see each other, none of them has state, and each has
//     recorded that it will found a cluster only with this node (its promise). It then stands for
//     election at once.
//   - The path of a write. Write encodes verified entries. The batcher groups whatever arrives
//     while a proposal is in flight into the next log entry. It leaves a short time between entries
//     only if writes arrive steadily from several clients (package spacing). The entry is proposed
//     here, or forwarded to the leader with the identities of the callers.
//   - The consistency of a read. A linearizable read on any node uses a read index that it shares
//     with concurrent reads, a read with bounded staleness uses a remembered one, and a local read
//     uses none. With min_index a client reads its own writes.
//   - Its health. The node renews a read index every second, and its lag is the age of the newest
//     one that it has applied. Beyond a limit it is not ready, and refuses reads that need a new
//     read index. The leader judges the quorum by its heartbeats, and each member by its lag.
//   - Fast elections. If a follower's connection to the leader ends, and it neither hears from the
//     leader nor can dial it, it need not wait for raft's heartbeat timeout, provided that a
//     majority of the voters reports the same. Of those with the longest log, the one with the
//     smallest id stands for election. A voter whose clock is right is preferred.
//   - The membership. Newcomers join as non-voters, and the leader's autopilot promotes and removes
//     them. Operators can request a change at any node, and the leader refuses one that would lose
//     the quorum. A node that was removed serves nothing.
//   - The identity of a member. Votes and acknowledgements belong to a member id, which is stored
//     in the log and is lost with it. Raft and the nodes use ids, and people see names. A node that
//     returns with an empty disk, or with parts of different copies, is a newcomer with the same
//     name. It replaces its former member if that does not answer and the others form a quorum. A
//     node that returns with less than the others remember neither votes nor leads until it has
//     caught up.
//   - A lost log. A node with peers sets its data aside and gets it from them. One without peers
//     recovers in place: by itself if it runs Alone, and otherwise when an operator asks.
//   - The command format. The leader raises it when every member understands a higher one, either
//     on an operator's request or after a configured time, and admits no member that does not
//     understand it. Nodes can therefore be upgraded one at a time under load, and can go back
//     until then. The floor is the oldest command format that this version serves. A node whose
//     data has an older format refuses every Read and Write. Its leader raises the format to the
//     floor as soon as no member of an older version answers.
//   - The reaction to disk trouble. While its disk hangs or fails, a node refuses requests and cuts
//     itself off, so that the others elect a new leader. Below the minimum of free space, a leader
//     hands over or refuses writes. A leader whose syncs stay far slower than another voter's hands
//     over too (package syncspeed).
//   - The time. Voters compare their clocks. A node whose clock is far from their median hands
//     leadership over and leaves elections to the others.
//   - Carrying the data that higher layers share between nodes (Config.Shared), without
//     interpreting it.
//
// # Invariants
//
//   - A write is reported as done only after raft has committed its entry, the leader has synced
//     it, and the leader's state machine has returned its outcome.
//   - The entries of a write reach the log in their order. A write that does not fit into one log
//     entry is split, and each part is proposed only after the one before it was applied. Nothing
//     follows a part that has failed or has an unknown outcome, so what is stored is always a
//     beginning of the write. A request that its caller has given up is not proposed any more.
//     One that is already on its way goes on, and a large write that is repeated continues from there.
//   - A request is retried or forwarded only if it certainly was not proposed: after ErrNotLeader,
//     an enqueue timeout or an unreachable peer. Every other failure of a proposal is
//     ErrOutcomeUnknown. The caller may repeat such a write, since claims are identified by their
//     content.
//   - A read index is taken in this order: the leader's own entry of this term has been applied;
//     the commit index is read; a majority is seen in this term after the read began
//     (leadershipCheck); the term is still the same here; the local state has reached the index.
//     Any other order can serve a stale read. A follower counts as seen if it reads its own term
//     after the read began and sends it with its request. A leader without any other member need not
//     reach its commit index, since nobody has seen what it has not applied (soleMemberReadIndex).
//   - A node never takes back what it has served. Before an entry takes effect, the file committed
//     records that the log is committed up to there. A node that was killed applies that much
//     before it answers any read that no leader proves to be fresh.
//   - Every raft future is awaited together with a context, since it may never resolve while there
//     is no quorum.
//   - A node whose disk is in trouble does not vote, stand for election or acknowledge an entry.
//     Raft would not fail over by itself (hashicorp/raft issue 503): heartbeats do not touch the
//     disk, and the main loop, which could hand leadership over, waits for it. A write that is
//     refused with ErrDisk or ErrDiskSpace certainly was not proposed. One that was under way ends
//     with ErrOutcomeUnknown.
//   - An append or a vote counts only if the log's files still have their names after it. A node
//     that has lost its files changes nothing in their place, and does not start over
//     (TestANodeThatLosesItsFilesTakesNoMoreWrites).
//   - The log's time never goes back. One entry dated by a clock that is ahead would freeze it
//     until real time has caught up. Meanwhile no past state would become final, and proofs of work
//     would look too old. Such an entry cannot be corrected later, because all nodes, including
//     older versions, must compute the same state from the same log. So before its first command a
//     leader checks its clock, and if that is far off it dates commands by the cluster's time. It
//     does not refuse them, since a wrong clock alone must not cost the quorum.
//   - The first failure of the state machine ends the node, because diverging is worse than
//     stopping. If the disk has damaged the data, the node starts over and repairs it.
//   - An entry that was served stays in the log, and a node whose history differs from the
//     cluster's answers nothing. Its data may be the last copy, so it is set aside and never
//     removed, and only once a majority has the leader's history.
//   - A purge drops log entries only when a snapshot covers them and a later entry is committed.
//     The node votes and serves throughout. A node that has heard of an erasure answers no read
//     from before it.
//   - A node writes its promise to disk before it tells any other node. Raft receives no message
//     until this node is a member or has promised to found a cluster, and until it has asked the
//     others once what they remember of it.
//   - The node listens, dials and looks names up only through Config.Network, and a lock that it holds
//     while it waits for other nodes is a network.Mutex or a channel. Tests in simulated time rely on both.
//   - A log entry that raftlog finds damaged is neither sent nor taken for the end of the log. If
//     the log is cut off at the damage, the member lacks the rest and must catch up before it votes.
//   - A snapshot from the leader is installed only if it brings something new. Otherwise raft would
//     replace the state with an older one and empty the log, including acknowledged entries. If the
//     node has the snapshot's last entry, it tells the leader to continue after it. If it has
//     applied more than the snapshot holds but lacks that entry, it refuses, and the leader takes a
//     newer snapshot.
//
// # Hazards of hashicorp/raft
//
// HAZARDS.md lists the library's open reports, each with the test that guards against it. The
// guards are in transport/raft_inbound.go, member_vote_gate.go, disk_snapshots.go, disk_log.go and
// leader_term.go.
//
// # What it must never do
//
// Verify signatures, compute an answer or know HTTP. Claims arrive verified, the state machine
// determines their outcome, and the API talks to clients.
package node
