// Package contention lets clients compete for counters and devices by conditional writes, and checks with
// porcupine that what they were told is linearizable.
//
// # The model
//
// All clients sign with one key for one source, like the replicas of a service. A counter has a number. A device has a
// number too, and a holder or none, and one write sets both. Every write adds one to the number, so no state returns.
//
// A write names the state that its client has seen, in a read or by its own last write. It must succeed if the object
// still has that state, and must conflict if not. A write without an answer may take effect at any time or never.
//
// Any erasure counts as a change of every object. So a write may also conflict if an erasure has a higher log index
// than its condition, and was committed before its answer.
//
// # What it must never do
//
// Leave out a write that may have taken effect.
package contention
