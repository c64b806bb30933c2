// Package transport carries everything that the nodes of a cluster say to each
// other except gossip: the raft stream and the node-to-node calls, which Handler
// lists, over one TCP port.
//
// # What it owns
//
//   - The port. A connection begins with an eight-byte preface whose first byte
//     says what it is (0x01 and 0x03 raft, 0x02 calls) and whose fourth is the version
//     of the protocol; the listener answers with eight bytes: accepted, or why not.
//     A raft connection then names the cluster and the member that it means, and
//     every other listener refuses it: an address may have passed on to another
//     node. Those of the kind 0x01 come from versions that name no member.
//     With certificates the preface travels inside TLS 1.3 and both sides are
//     verified; the first raw byte then only tells TLS from plain text, so that
//     a node without certificates is told what it lacks. A connection that
//     speaks HTTP gets a short HTTP 400, which says where the HTTP API is; a node
//     that demands certificates names only the default port. Both texts of the
//     preface end in two line ends, so that an HTTP server that is dialled by
//     mistake answers at once and is recognised.
//   - The calls. One connection per peer address carries many calls at once.
//     A frame is a 20-byte header (length, kind, method or status, remaining
//     time in milliseconds, call id; big endian) and a CBOR body of at most
//     16 MiB. Structs are CBOR maps with small integer keys; a reader ignores
//     keys that it does not know and takes absent ones as zero, so that nodes
//     of neighbouring versions understand each other.
//   - raft's transport: RaftTransport embeds *raft.NetworkTransport, finds each
//     member at its present address, and lets raft hear and ask only what RaftRules
//     allow. It sends an entry while the leader still syncs it (raft_send_ahead.go), and lets
//     followers work in batches (raft_append_pace.go). Distant ones get raft's pipeline instead.
//
// # Invariants
//
//   - Only raft's main loop changes the term or the state: raft's heartbeat handler is
//     never called. An append commits nothing beyond its own last entry (raft_inbound.go).
//   - A call that fails says what is certain: ErrUnreachable means that the
//     handler has not seen the request; cluster.ErrOutcomeUnknown that it may have.
//     Only the first may be repeated blindly.
//   - A call is sent at most once. The only repetition is the one redial
//     when a pooled connection turns out to be dead before a single byte of the
//     request was handed to it.
//   - A handler's errors cross the wire as stable codes, for which errors.Is finds the
//     Err… of this package or of cluster. One without a code arrives as cluster.ErrOutcomeUnknown.
//   - Every read and write has a deadline. A peer that stops reading is dropped
//     after writeTimeout without progress, one that goes silent after
//     silenceLimit (the dialling side sends a ping every pingInterval). What
//     one connection can occupy is bounded: maxInFlight calls, maxInFlightBytes
//     of requests being handled, maxPending bytes of unsent frames and one
//     frame more.
//   - Close waits for every goroutine that the package started, handlers
//     included; a handler's context ends first.
//
// # What it must never do
//
// Decide anything: who leads, who belongs to the cluster and what a request
// means is the Handler's. Retry a request that may have been sent. Send in
// plain text once it has certificates, or take an unverified peer.
package transport
