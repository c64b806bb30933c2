// Package storm breaks clusters of real processes in every way that they must
// survive, in an order drawn from a seed, while clients write and read, and holds
// what the clients were told against what is there.
//
//	make storm                         # a new seed; 3 and 5 nodes with each log store, 30 faults each
//	make storm SEED=7 FAULTS=100       # NODES=5 STORE=wal KINDS=kill,loss BINARY=bin/stemedb
//
// A failure names the command that repeats the schedule, and a folder with the
// schedule, the history and the nodes' logs. The schedule is the same each time;
// what the machine makes of it is not.
//
// # The fault model
//
// A cluster begins with three to five nodes, and grows to five or by one.
// A node may be away (killed, stopped, paused, without power,
// its disk full or hanging) and come back with all that it had synced; or it may
// come back with less than it had acknowledged. Of the voters, never more than a
// minority is one or the other at once, until the last of them has caught up; a node
// that was away while the members changed has to catch up too. One
// exception: where nobody has forgotten anything, any number may be away, all of
// them too. Then no write succeeds, and none that did is lost.
//
// Half of the faults are in the network, which is a relay (tests/testkit/relay). They
// cut, delay, lose or reorder some kinds of messages on some links (links.go), or aim at an
// election, a transfer or a snapshot (aimed.go). Any number of links may be hit, so the
// cluster need not make progress meanwhile. Each of these faults ends by itself within
// seconds; the next event either overlaps it or waits for its end. The network is left alone
// where docs/design/guarantees.md assumes that members hear of each other: while a node returns with an
// older copy of its disk, and before a node is taken away during a change of the members.
//
// The planner (Plan) is pure, knows the model, and draws nothing outside it.
//
// # What must hold
//
//   - Nothing acknowledged is lost: at the end each claim that was answered with
//     created or exists is in a linearizable read at every node, and in a node that is
//     restored from the last backup if the backup's index covers it.
//   - Nothing is stale: one order of all writes and linearizable reads explains the
//     answers (package history), and a read that waits for the log index of a write
//     shows it.
//   - Nothing is doubled: a claim that is sent again, or restored from a backup, is
//     there once.
//   - No term has two leaders: the relay sees the term and the sender of every heartbeat,
//     append and snapshot.
//   - Nothing diverges: all nodes have one digest at one log index, are ready, and
//     `stemectl cluster status` and `stemectl doctor` find nothing that fails.
//   - The cluster heals: once the network has healed and a majority is well, writes go on
//     and every node that is back catches up, within a bound and without an operator.
//
// # Adding a fault
//
// A line in the table of faults.go with its name, its effect on the node, and what
// causes and ends it. The effect tells the planner when the cluster must bear it.
//
// # What it must never do
//
// Wait for a time to pass where a condition could tell, or help the cluster in a way
// that no operator would.
package storm
