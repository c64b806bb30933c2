// Package timeline selects, from the long history of a question, the few claims that its answer depends on.
//
// A speaker is one signer on one source. Its statement on a value is its newest claim for that value, and the older
// ones are repetitions. The index keeps both in order of time (store.go). If a monitor has reported "up" and "down"
// in turn 10,000 times, the selection is two claims: the last "down" and the last "up".
//
// # What it owns
//
//   - Which claims say what each speaker states now (current.go), and since when (changes.go).
//   - Which claims bear on a period or a denial (qualified.go).
//   - Which earlier values an answer lists (earlier.go), and which claims stand behind them (support.go).
//   - The summary of a question that tells when repetitions need not be read (summary.go).
//
// # Invariants
//
//   - lens.Weigh gives the same answer for a selection as for all claims, apart from the earlier values that were
//     not asked for. A new rule of answers that looks at older claims must have them selected here, or else
//     keep such questions away from this package. A seeded test in package query compares the two.
//   - The work is bounded. Where more would have to be read, the error is ErrNeedsAllClaims.
//
// # What it must never do
//
// Choose an answer, keep anything between reads, or know how claims are stored.
package timeline
