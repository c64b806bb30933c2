// Package storm breaks clusters of real processes in every way that they must
// survive, in an order drawn from a seed, while clients write and read. It then
// compares what the clients were told with what the cluster has stored.
//
//	make storm                         # a new seed; 3 and 5 nodes with each log store, 30 faults each
//	make storm SEED=7 FAULTS=100       # NODES=5 STORE=wal KINDS=kill,loss KEY_CLAIMS=10000 BINARY=bin/stemedb
//
// A failure names the command that repeats the schedule, and a folder with the
// schedule, the history and the nodes' logs. The schedule is the same each time,
// but the timing of a run is not, so a failure may take several runs to reproduce.
// make test includes one storm of a dozen faults, and make test-system two that together contain every kind.
//
// # The load
//
// Some clients write and read single claims all the time (load.go). Two more do the bulk, the
// work that takes several log entries, and begin each request just before a fault. They ask any
// node, and try again at any other.
//
//   - One sends batches of more than 512 claims, of more than 256 KiB, and of more than one
//     request (bulk.go). It abandons every fourth batch if its outcome is unknown.
//   - The other makes pairs of signing keys (keys.go). The old key names a successor that has
//     KEY_CLAIMS claims, by default 3,000, and revokes itself. An administrator then voids the
//     successor's claims. Meanwhile both keys write, and their claims are read.
//
// The bulk is spread evenly over the faults. However many these are, it has at most 48 batches
// and 14 pairs, which by default are about 70,000 claims.
//
// Three clients increment a counter and claim a device by conditional writes (contention.go).
//
// Another client runs `stemectl load` with a job of two sources, up to 24 times (editions.go). It also runs
// two loads at once, undoes loads, and is killed at random moments. Meanwhile a reader fetches the table.
//
// # The fault model
//
// A cluster begins with three to five nodes, and grows to five or by one. A fault can take
// a node away (killed, stopped, paused, without power, or with a full or hanging disk), after
// which it returns with everything that it had synced. A fault can also make a node return
// with less than it had acknowledged. Only a minority of the voters is affected at a time, and
// a node counts as affected until it has caught up. That includes a node that was away while
// the members changed. The one exception is that any number of nodes may be away as long as
// none has lost data. Then no write succeeds, and no earlier write is lost.
//
// Half of the faults are in the network, which is a relay (tests/testkit/relay). Apart from the
// trials below, they cut, delay, lose or reorder some kinds of messages on some links (links.go),
// or aim at an election, a transfer or a snapshot (aimed.go). Any number of links may be hit, so the
// cluster need not make progress meanwhile. Each of these faults ends by itself within
// seconds; the next event either overlaps it or waits for its end. The network is left alone
// where docs/design/guarantees.md assumes that members hear of each other: while a node returns with an
// older copy of its disk, and before a node is taken away during a change of the members.
//
// KINDS selects faults by name. These are the faults of the network:
//
//   - isolation, partition: one node or a group is cut off.
//   - one-way-cut, partial-cut: a node can only send or only receive, or loses some of its links.
//   - loss, delay, stall, reordering: some kinds of messages are disturbed on some links.
//   - bad-election: the leader is silenced, and the votes of the next election are disturbed.
//   - late-votes: a candidate receives its last vote after a heartbeat of a newer leader.
//   - late-transfer: a leader's order to take over arrives late.
//   - bad-snapshot: a snapshot that a follower needs breaks off or stalls.
//
// The planner (Plan) is pure, knows the model, and draws nothing outside it.
//
// # Trials of service and health
//
// About a fifth of the faults are trials (trial.go). A trial has several steps, begins when all nodes
// are well, and leaves a majority connected, however slowly. Meanwhile the bulk rests and the other
// clients slow down, so that new writes take far less than half of a link. A slow link carries 1 to
// 20 Mbit/s, and has a round trip of up to 200 ms.
//
//   - slow-link: the links of one node, or all links, are slow. Then as many voters are killed as the
//     cluster says it can lose.
//   - slow-return: a follower misses 1 to 2 MB and returns over a slow link. At once, so many others
//     stop that no write succeeds without it.
//   - kill-when-healthy: a follower misses 3 MB and returns over the slowest link. That many others
//     are killed as soon as the cluster is called healthy.
//   - broken-catch-up, broken-snapshot: the leader, the receiver or another voter is killed or paused
//     when a third of the log or of the snapshot is sent. Writes then depend on the receiver.
//   - long-cut: a node is cut off until it says that it is not ready.
//   - new-address: a node returns at another IP address, and writes then depend on it.
//   - slow-disk: a node's disk is frozen again and again, for up to 900 ms at a time.
//   - stalled-log: nobody reads the leader's standard error, and writes then depend on that node.
//
// The last lines of a storm count its trials. To run nothing else, name them in KINDS.
//
// # What must hold
//
//   - Nothing acknowledged is lost: at the end each claim that was answered with
//     created or exists is in a linearizable read at every node, and in a node that is
//     restored from the last backup if the backup's index covers it.
//   - Nothing is stale: one order of all writes and linearizable reads explains the
//     answers (package history), and a read that waits for the log index of a write
//     shows it.
//   - No update is lost: one order of the conditional writes and their reads explains every
//     success and every conflict (package contention).
//   - Nothing is doubled: a claim that is sent again, or restored from a backup, is
//     there once.
//   - Nothing is out of order: the log of every node has the lines of a batch in the order
//     in which they were sent, and no line without those before it (order.go).
//   - A key change is whole: every answer, also a local one, shows all of it or nothing. Once
//     it is acknowledged or was shown, every linearizable read shows it, and the writes of a
//     revoked key are refused (story.go).
//   - A load is whole: every table that a reader gets, also from a restored backup, is one of the
//     versions that were loaded, and once a load has returned no earlier version is shown.
//   - No term has two leaders: the relay sees the term and the sender of every heartbeat,
//     append and snapshot.
//   - Nothing diverges: all nodes have one digest at one log index, are ready, and
//     `stemectl cluster status` and `stemectl cluster doctor` find nothing that fails.
//   - The cluster heals: once the network has healed and a majority is well, writes go on
//     and every node that is back catches up, within a bound and without an operator.
//   - Service returns: during a trial, a write succeeds within 30 s of the last change, plus 25
//     round trips and 2.5 times what the link needs for the bytes that a node lacks (promises.go).
//   - Health is true: during a trial, no node says for ten seconds that it is ready without answering
//     a default read. Ten seconds after a node was cut off it is not ready, and ten seconds after a
//     voter was killed the cluster is not called healthy. A cluster that is called healthy with a
//     voter to spare takes a write within ten seconds of the kill of a voter, or within twenty of the
//     change before it.
//
// # Adding a fault
//
// Add a line to the table in faults.go with the fault's name, its effect on the node, and the
// functions that cause and repair it. The effect tells the planner when it may draw the fault.
// A trial is one function, which asTrial wraps.
//
// # What it must never do
//
// Wait for a time to pass where it could wait for a condition, or help the cluster in a way
// that no operator would.
package storm
