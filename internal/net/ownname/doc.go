// Package ownname follows the DNS name of this machine, whose address may change while a process
// runs, or shortly after it has started. It is part of the server and not an API for other programs.
//
// # What it owns
//
// The choice among the addresses of a name, and the moment at which to change to another one.
//
// # Invariants
//
//   - A failed lookup changes nothing.
//   - An address that this machine has is preferred to one that it lacks, and the current address to
//     an equally good one. So neither the order of an answer nor a cache that still has the old
//     address moves a node back and forth.
//   - An address that this machine lacks is still followed, because it may be translated (NAT).
//
// # What it must never do
//
// Know what listens at the address, or send anything to it.
package ownname
