// Package node is one running StemeDB node: it wires raft, the FSM, the
// transport and the gossip together. The layers above write with Write and read with
// Read.
//
// # Where to look
//
//   - Start: node.go opens the parts from the disk upwards, with the log (disk_log.go, disk_log_repair.go),
//     the member that they belong to (member_identity.go), the state (disk_state.go) and what was served
//     before (disk_replay.go).
//   - Join: member_join.go finds the others, member_bootstrap.go founds a cluster with them, member_vote_gate.go
//     keeps a member that has forgotten something out of elections.
//   - Lead: leader_term.go begins a term; leader_election.go, leader_handover.go and member_autopilot.go say who leads
//     and who votes; member_changes.go and member_promote_demote.go make the changes, one at a time.
//   - Write: write.go, write_propose.go. Read: read.go, read_index.go, read_confirm_leader.go.
//   - Purge erased content from the files: erasure_purge.go, erasure_purge_status.go.
//   - Serve the console: console_signouts.go keeps sign-outs until the log takes them, and status_doctor.go
//     fetches the reports of other members.
//   - Stop: node_stop.go, or node_failure.go.
//
// The disk, the log on it, whose the data is and what is done with it while the node does not
// run are packages below this one.
//
// # What it owns
//
//   - The life of the node: the lock and the identity of the data directory,
//     joining or bootstrapping a cluster, becoming and ceasing to be leader, a
//     graceful stop. One command line serves first start, restart and scale-up:
//     a node with state resumes; one without looks for a cluster to join, and
//     only where BootstrapExpect nodes see each other, none has state, and all
//     of them have promised themselves to the same proposer does that one
//     bootstrap. It stands for election at once.
//   - The way of a write: Write encodes verified entries, the batcher groups
//     whatever arrives while a proposal is in flight into the next log entry
//     (group commit without a timer), and the entry is proposed here or
//     forwarded to the leader with the callers' identities.
//   - The succession: a follower whose connection to the leader's process ends,
//     which hears nothing from it and cannot dial it, stands for election without
//     waiting for raft's heartbeat timeout, if a majority
//     of the voters says the same; of those with the longest log, the one with the
//     smallest id, if possible with a clock that is right.
//   - The command format: the leader raises the cluster's when every member
//     understands a higher one and an operator says so, or after a stated time, and
//     admits no member that does not know it. So nodes are upgraded one after the
//     other under load, and can go back.
//   - What follows from the disk's state, which node/disk watches: while it hangs or
//     fails, the node refuses and cuts itself off from the others, so that they
//     elect. Below the minimum of free space a leader hands over, or writes are
//     refused.
//   - The member that this node is: what it promised, with votes and with entries
//     that it acknowledged, belongs to an id that is in its log and is lost with it.
//     A node that comes back with an empty disk, or with parts of different copies,
//     is a newcomer of the same name, which takes the place of the member that it
//     was if that one does not answer and the others form a quorum. One that comes
//     back with less than the others remember of it neither votes nor leads until it
//     has caught up. Names are for people; raft and the nodes use ids.
//   - The time: the voters tell each other what their clocks say (clock_skew.go). A node
//     whose clock is far from their median hands the leadership over, and leaves
//     elections to the others.
//   - The membership: newcomers join as non-voters, the leader's autopilot
//     promotes and removes, operators change it from any node, and a guard at the
//     leader refuses what would lose the quorum. A node that was removed serves
//     nothing.
//   - The consistency of a read: a coalesced read index for linearizable reads
//     on any node, a remembered one for bounded staleness, none for local ones,
//     and min_index for reading one's own writes.
//   - The leader's work in the background: trust in agents, the model of the truth lens,
//     scheduled backups.
//   - Carrying what the layers above share between nodes (Config.Shared), without
//     knowing what it is.
//   - What the node tells of itself: reports to the other nodes, health,
//     readiness, the cluster as this node sees it, metrics.
//
// # Invariants
//
//   - A write is reported as done only when raft committed its entry, this
//     node's own fsync of it included where it is the leader, and its outcome
//     came back from the leader's FSM.
//   - Only a request that certainly was not proposed is retried or forwarded
//     blindly (ErrNotLeader, an enqueue time-out, a peer that could not be
//     reached). Every other failure of a proposal is ErrOutcomeUnknown; the
//     caller may repeat it, since claims are identified by their content.
//   - A read index is taken in this order: the leader's own entry of this term
//     has been applied; commit index; a majority seen in this term after the read
//     began (leadershipCheck); still the same term here; local apply has
//     reached the index. Any other order can serve a stale read. A follower's own
//     term, which it takes after the read began and sends with its question,
//     counts as seen.
//   - What a node has served it serves for ever: the file committed says, before an
//     entry takes effect, that the log is committed up to there, and a node that was
//     killed applies that much before it answers a read that no leader proves to be
//     fresh.
//   - Every raft future is awaited together with a context, since it may never
//     resolve while there is no quorum.
//   - A disk that hangs does not cause a failover by itself (hashicorp/raft issue
//     503): heartbeats are sent and answered without it, and the main loop, which could hand
//     the leadership over, waits for it. So a node whose disk is in trouble must
//     not be heard: it neither votes, nor stands for election, nor acknowledges
//     an entry. What it refuses with ErrDisk or ErrDiskSpace was certainly not
//     proposed; what was under way ends with ErrOutcomeUnknown.
//   - The log's time never goes back, so that one entry by a clock that is ahead
//     would hold it there until real time has caught up: no past state would be
//     settled, and what is held against the log's time, such as proofs of work, be
//     too old. Every node must decide the same from the same log, those of earlier
//     versions too, so that an entry that is in it cannot be judged any better. So
//     the leader dates its commands by the cluster's time wherever its own clock is
//     far from that, and finds out before its first one. It does not refuse them: a
//     wrong clock alone must not cost the quorum.
//   - The first failure of the FSM ends the node: diverging is worse than stopping.
//     Where the disk has damaged the data, the node starts over and mends it.
//   - An entry that was served stays in the log, and a node with another history than
//     the cluster answers nothing. Its data may be the last copy: it is set aside, never
//     removed, and only when a majority has the history of the leader.
//   - A purge drops log entries only once a snapshot covers them and a later one is
//     committed, and the node votes and serves throughout. A node that has heard of an
//     erasure answers no read from before it.
//   - A promise is on disk before it is heard: raft hears nobody before this node is
//     a member or has promised itself to the founding of a cluster, and before it
//     has asked the others once what they remember of it.
//   - An entry that the disk has damaged, as node/raftlog finds out, is neither sent nor
//     taken for the end of the log. A log that was cut off where it is damaged leaves its
//     member owing the rest.
//   - A snapshot that a leader sends is installed only if it brings something:
//     raft would replace the state by an older one and empty the log, with what the
//     node has acknowledged. If it has the snapshot's last entry, the leader
//     is told that it can go on after it. If more is applied than the snapshot holds
//     but the log lacks that entry, it is refused, and the leader takes a newer one.
//
// # Hazards of hashicorp/raft
//
// docs/design/guarantees.md lists the library's open reports, each with the test that guards against
// it. The guards are in transport/raft_inbound.go, member_vote_gate.go, disk_snapshots.go, disk_log.go and leader_term.go.
//
// # What it must never do
//
// Verify signatures, decide an answer or know HTTP: claims arrive verified, the
// FSM decides, and the API speaks to clients.
package node
