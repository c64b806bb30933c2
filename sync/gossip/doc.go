// Package gossip knows which nodes exist and how to reach them, and carries their reports of
// applied index and digest. It runs hashicorp/memberlist (SWIM with Lifeguard) on one port, over
// TCP and UDP.
//
// # What it owns
//
//   - A list of at most maxMembers members with their states. Unlike memberlist's own list, it
//     remembers nodes that have died or left. A member is alive, dead when SWIM has declared it so,
//     or left when it said goodbye before its end or within lateGoodbye after. There is no suspect
//     state, because memberlist does not report suspicions.
//   - A node's description of itself (Meta, at most 512 bytes encoded), and its reports. Each
//     report is one UDP packet, which may be lost, to every live member and to every known member of
//     raft's configuration, whatever its state. It also goes over TCP to each of them that has not
//     just confirmed that packets reach it. There it carries the node's Meta, and a recipient that has
//     another one on record, or takes the sender for dead, exchanges lists with it.
//   - Carrying the data that all nodes share (Shared). Every 200 ms, local changes go to every live
//     member in packets that may be lost. All of the data is sent when two nodes exchange their
//     lists, and a node that has just joined a cluster asks for it at once.
//   - The address that the node advertises. If that is given as a name, it is looked up every second.
//     When the name gets a new address, the node says goodbye and joins again with that one, because
//     memberlist cannot change the address of a live member.
//   - Keeping clusters apart. A node of another cluster is refused, whether it joins, reports or is
//     mentioned by a third. A node without a cluster is accepted by any, since it has to find one.
//     Shared data travels only between nodes that are known to be in the same cluster.
//
// # Times
//
// These are memberlist's settings for a local network. One member is probed each second. If it
// answers neither directly, nor over TCP, nor through three others, it is suspected, and has 4 s to
// refute that (up to 24 s in larger clusters, while others do not confirm the suspicion). In a
// cluster of three a crash is declared after 5 to 7 s; raft notices it sooner by itself. Every 30 s
// two nodes exchange their complete lists. A node that returns under its name at another address is
// accepted at once if it said goodbye, and otherwise when its old address has been dead for 5 s.
// An exchange over TCP has 3 s, and a second more for each 32 KiB that it moves.
//
// # Invariants
//
//   - Each Shared must cope with messages that are lost, repeated or late. The gossip delivers
//     whatever arrives, once or more often.
//   - memberlist's own nodes are read only inside its callbacks, because it changes them under a
//     lock that others cannot take.
//   - Callbacks run with memberlist's lock held or in its packet loop. They must not block, or call
//     Join, SetMeta, Leave or Shutdown.
//   - A connection whose sender has closed it before its user was known delivers only what a UDP
//     packet could (TestAClosedStreamDeliversOnlyAUserMessageThatFitsAPacket).
//   - Shutdown waits for every call into memberlist that is under way.
//
// # What it must never do
//
// Be the authority on anything. Gossip is a hint: raft's configuration says who is a member, and
// the log says what is committed.
package gossip
