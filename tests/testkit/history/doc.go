// Package history keeps what concurrent clients asked a cluster and were told, and
// judges whether one order of all that explains it (porcupine).
//
// # The model
//
// The claims on a subject are one object: a set that only grows, of at most
// PerSubject claims. A write adds one. `created` says that it was not there
// before; `exists` that it is there now: the write before may have been this one's
// own, which a node repeated. Who gets no answer, or one that leaves the outcome
// open, has a write that takes effect at any time, or never. A linearizable read
// shows the whole set.
//
// # What it must never do
//
// Leave out an operation that may have taken effect, or take a refusal for an
// unknown outcome: either would excuse what is wrong.
package history
