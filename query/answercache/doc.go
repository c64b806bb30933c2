// Package answercache keeps the encoded answers to plain questions until a change may concern them.
//
// A read still gets its read index and opens its view. If its question was asked before, it then follows the feed up to
// that view, which happens once for each commit. Writes do nothing for the cache, and the first read of a question only
// sets a bit.
//
// # What drops an answer
//
//   - A claim that comes, goes or gains a signer drops the answers that have read its subject under any name or
//     spelling, and those of broader subjects, which list it as narrower (follow.go).
//   - The description of a source drops the answers that have looked up its name.
//   - Any other record that package effects counts for answers drops them all. So do an erasure, expiry, a new cluster
//     version, a snapshot, and more events than are worth reading.
//   - The lens says until when an answer holds. If a claim fades, as hearsay does, that is the end of the present second.
//
// An answer that depends on anything else is not kept (trace.go), and none is used while the log has unfinished work.
//
// # Invariants
//
//   - A kept answer has the bytes of a fresh one at the caller's view and time, however old that view is.
//   - Scopes share no answer.
//   - The memory is bounded. Answers that have to make room are chosen at random.
package answercache
