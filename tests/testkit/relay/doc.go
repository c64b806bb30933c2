// Package relay is a network that can misbehave, for nodes that run as processes on
// this machine. It needs no privileges.
//
// A node listens on 127.0.0.1 and advertises Host, another loopback address. The relay
// listens there on the same ports, so everything that the nodes say to each other passes
// through it. It splits each connection into messages and asks the rules in force what
// becomes of each: it passes, it arrives late, or it is lost. It decides by the beginning of a
// message, and passes the rest on as it arrives. Receipts, by which a listener tells how much it
// has read, are no messages, and no rule sees them.
//
// Below the rules lie the links (Shape). A link has a rate, which all connections and packets of one
// direction share first in, first out, behind a queue of one second. It also has a round trip, which
// does not limit the rate, and which each new connection costs once.
//
// # What it owns
//
//   - The listeners on Host, or on the address that a node was moved to, and the connections
//     through them.
//   - The count of the bytes that each node has sent to each other one (Network.Sent).
//   - Knowing the sender, receiver and kind of each message. Raft's requests name their
//     sender, and a gossip packet comes from its sender's port. For other connections the
//     relay asks the kernel which node's process has opened a connection, so it needs Linux.
//   - The record of who has acted as the leader of each term (Network.Err).
//
// # Invariants
//
//   - It does only what a network under TCP can do. The messages of one connection keep
//     their order, so a late message delays those behind it, while other connections
//     overtake it. A lost message breaks its connection. Gossip packets are independent.
//   - No byte is changed, repeated or invented.
//   - What a node sends to itself, and what other programs send, is never disturbed.
//   - Close waits for every goroutine that the package has started.
//
// # What it must never do
//
// Connect to anything but the nodes that it was given, or decide which faults happen: that
// is up to the rules. It cannot read TLS, so the nodes must run without certificates.
package relay
