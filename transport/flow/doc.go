// Package flow carries large messages over a connection that may be slow. A transfer ends only when
// it stops making progress, and it leaves room on the link for heartbeats and votes.
//
// TCP alone gives neither. A write returns when the kernel has taken the bytes, which can be a
// minute before they arrive. And TCP fills whatever queue the slowest hop has, so that every other
// message on that link waits behind megabytes.
//
// # What it owns
//
//   - Receipts. The side that dials is a Sender, and its bytes travel unchanged. The side that
//     listens is a Receiver, and sends frames. A frame has two big-endian 32-bit numbers, which are
//     how many more bytes the Receiver has read and the length of the payload, and then the payload.
//     A frame without a payload is a receipt. A Receiver that is busy with a request sends one
//     every second, so that it does not look paused.
//   - The window, which is how many bytes may be on their way. It follows the round trips of the
//     receipts, and aims at a queue of 50 ms (window.go).
//   - The time limits for a peer that sends no receipts (plain.go).
//
// # Invariants
//
//   - No limit covers a whole message. Each one is the time since a byte last moved.
//   - A connection that has failed once is closed, so a second attempt to read does not wait again.
//   - A connection on which nobody waits for anything never times out.
//
// # What it must never do
//
// Look at the bytes that it carries, or repeat them.
package flow
