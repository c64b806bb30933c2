// Package writecheck finds out whether a write counts: whether its source says just what was written, at the
// write's own place in the log and for its own period. Other sources play no part.
//
// A request goes through these steps:
//
//  1. Its claims are grouped by question and source, and then into statements: a value, a denial or a list
//     (judge.go, statement.go). A claim that is all that its source has stated needs no further step.
//  2. The newest claims of each signer on the source are read once (history.go). How far back they can
//     matter is decided in lookback.go.
//  3. For each statement, lens.Said says what the source said then, and that is compared with what was
//     written (compare.go, withdrawal.go). The wording is in report.go. The lens also says
//     which announcements a statement leaves in place (standing.go).
//
// For example, a signer writes open, closed and open in one second. The third claim is the first again, so
// the lens finds that the source says closed. The reason is newer_statement, with closed in the way.
//
// Before a write, SignerCheck finds out whether another signer keeps the values that it is meant to replace (signers.go).
// For a memory, FindLostKey finds out whether such a signer is the same agent with another key (lost_keys.go).
//
// # Invariants
//
//   - Which claim replaces which is decided by package lens alone.
//   - A claim that was committed after a statement is never in its way.
//   - The work is bounded by the limits in history.go, however long the history is.
//   - Only claims within the reader's scope are read or named.
//
// # Edge cases
//
//   - Two keys that write at once may learn of each other only with their next write. If both set their first value,
//     one is refused.
//   - A period is judged at its moment nearest to now. Among many values, a single one is an addition, unless it is
//     complete or directly follows its signer's list.
//   - A condition skips other keys' values, but reads their periods and denials. Over 1,000 later ones leave a line
//     unchecked.
//
// # What it must never do
//
// Change a write's status or hash, write anything, or read a clock. The time is that of the Reader.
package writecheck
