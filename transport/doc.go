// Package transport carries all traffic between the nodes of a cluster except gossip. Raft's
// messages and the node-to-node calls, which Handler lists, share one TCP port.
//
// # What it owns
//
//   - The port. A connection begins with an eight-byte preface. Its first byte gives the kind (0x01,
//     0x03 and 0x04 for raft, 0x02 and 0x05 for calls), and its fourth the version of the protocol.
//     The listener answers with eight bytes that accept the connection or say why not.
//   - Large messages. Anything above smallMessage travels on a connection of its own, of kind 0x04
//     or 0x05, where package flow paces it and watches its progress. If no connection can be opened at all, a
//     large call or append uses one that is open.
//   - Names. Callers share one lookup of a name, which has no timeout. A name whose lookup is slow or fails
//     is dialled at its last address (dial_names.go).
//   - The addressing of raft connections. One of kind 0x03 or 0x04 names the cluster and the
//     member that it is meant for, and any other listener refuses it, since an address may have passed to another
//     node. Kind 0x01 comes from versions that name no member.
//   - TLS. With certificates, the preface travels inside TLS 1.3 and both sides are verified. The
//     first raw byte then only tells TLS from plain text, so that a node without certificates can
//     be told what it lacks.
//   - Mistaken ports. A client that speaks HTTP gets a short HTTP 400 that says where the HTTP API
//     is; a node that demands certificates names only the default port. The preface and its answer
//     both end in two line ends, so an HTTP server that is dialled by mistake answers at once and
//     is recognised.
//   - The calls. One connection for each peer address carries many calls at once. A frame has a
//     20-byte big-endian header (length, kind, method or status, remaining time in milliseconds,
//     call id) and a CBOR body of at most 16 MiB. Structs are CBOR maps with small integer keys. A
//     reader ignores unknown keys and takes absent ones as zero, so that neighbouring versions
//     understand each other.
//   - Raft's transport. RaftTransport embeds *raft.NetworkTransport, finds each member at its
//     current address, and lets raft send and receive only what RaftRules allow. It sends an entry
//     while the leader is still syncing it (raft_send_ahead.go), and lets followers work in batches
//     (raft_append_pace.go). Distant followers get raft's pipeline instead. It sizes appends by
//     bytes (raft_append_size.go), and keeps a transfer from costing the lease (raft_contact.go). It
//     asks for a vote again if a pooled connection turns out to be broken (raft_votes.go).
//
// # Invariants
//
//   - Only raft's main loop changes the term or the state, so raft's heartbeat handler is never
//     called. An append commits nothing beyond its own last entry (raft_inbound.go).
//   - A failed call says what is certain. ErrUnreachable means that the handler has not seen the
//     request, and cluster.ErrOutcomeUnknown that it may have. Only the first is always safe to
//     repeat.
//   - A call is sent at most once. The client redials once if a pooled connection turns out to be
//     dead before any byte of the request was handed to it.
//   - A handler's errors cross the wire as stable codes, which errors.Is matches with the errors of
//     this package and of package cluster. An error without a code arrives as
//     cluster.ErrOutcomeUnknown.
//   - No time limit covers a large message as a whole. One of raft's ends, on either side, after
//     stallLimit without progress.
//   - Every read and write of a call has a deadline. A peer that stops reading is dropped after writeTimeout
//     without progress, and one that goes silent after silenceLimit. The dialling side sends a ping
//     every pingInterval.
//   - One connection can occupy at most maxInFlight calls, maxInFlightBytes of requests that are
//     being handled, and maxPending bytes of unsent frames plus one frame.
//   - Close ends the contexts of the handlers, and waits for them and for every other goroutine
//     that the package started.
//
// # What it must never do
//
// Judge who leads, who belongs to the cluster or what a request means, all of which is up to the
// Handler. Retry a call that may have been sent. Send plain text once it has certificates, or
// accept an unverified peer.
package transport
