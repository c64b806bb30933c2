// Package history replays the past of a question. The timeline of an answer (package changes) and the time since
// which it has held (since.go) both come from it, so they agree. Nothing is stored for either.
//
// A History has the moments at which the answer may have changed: the log entries that bear on the question, and the
// bounds of its periods. It asks the question again in a view that ends at such a moment. Done at every moment with
// all claims, that would take time in the square of their number. Two things keep it linear:
//
//   - Most moments only repeat what a source has said. If the answer is the same at both ends of a run of those, it was
//     the same throughout, so the run takes one answer (back.go).
//   - An answer is weighed from the few claims that it can depend on, and not from all earlier ones (series.go).
//
// The time since which an answer has held needs only values, so most repetitions are not even read for it (repetitions.go).
//
// # What it owns
//
//   - Reading the claims of some questions once, and picking their other entries from one pass over the log (load.go).
//   - Which moments a question has, and what can change at each (moments.go, entries.go).
//
// # Invariants
//
//   - An answer at a moment is that of known_at, except that it may count fewer of the earlier values that it does not list,
//     and does not count the claims that hold at other times.
//   - Passing over moments changes no result. A new rule in package lens by which a repetition can change an answer, or
//     that reads older claims, must be known here. A seeded test compares every result with a plain loop over known_at.
//
// The invariants of package query apply.
package history
