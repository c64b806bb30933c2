// Package history records the requests of concurrent clients and their answers, and checks
// with porcupine that they are linearizable.
//
// # The model
//
// The claims on a subject are one object: a set that only grows, of at most
// PerSubject claims. A write adds one. `created` says that it was not there
// before; `exists` that it is there now: the write before may have been this one's
// own, which a node repeated. A write without an answer, or with an unknown
// outcome, may take effect at any time or never. A linearizable read
// shows the whole set.
//
// # What it must never do
//
// Leave out an operation that may have taken effect, or take a refusal for an
// unknown outcome: either could hide a violation.
package history
