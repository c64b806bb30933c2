// Package effects says what a record changes. Whatever follows the log asks it, and keeps no list of
// kinds of its own. A follower names the aspects that it depends on, reads the events of their Kinds,
// and adds each to a Changes. Those that work in the background get the events from package tail.
//
// # Invariants
//
//   - Changes may name too much, but never too little. If the package cannot tell what an event
//     changes, as with a kind that it does not know, it says that everything has changed.
//   - Names are looked up in the caller's view, which may be newer than the event. A follower that
//     adds every event up to that view misses nothing.
//
// The package keeps no state and decides no answer.
package effects
