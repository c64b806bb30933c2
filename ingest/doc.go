// Package ingest takes writes. It knows nothing of HTTP.
//
// Each write is a method of Writer that takes a Request, which says who writes, and returns a
// response of api/v1. Every entry goes through the same steps, in write.go:
//
//  1. Validate it, check its timestamp, the scope of the API key, its limits on sources and classes
//     (source_limits.go), and every signature.
//  2. Charge it to a quota, or check its proof of work.
//  3. Inspect a claim with the content defence.
//  4. Propose it to the cluster, and report the outcome, and whether the write counts (counts.go).
//     A claim that would bring back a retracted value from an expired past is not proposed (expired.go),
//     and neither is one that cannot replace another signer's value (signers.go).
//
// A schema is refused if it would change what is stored (describe.go), and a writer's set or an imported cell if it does not
// fit its schema (misfits.go).
//
// While the node lacks processor time, single claims that arrive steadily wait for each other for up to 40 ms
// before their signatures are checked, because the remaining steps are much cheaper for a group (gathering.go).
// So do all single claims while they pile up on a node whose processors are full.
//
// Erasing (erase.go), restoring (restore.go) and signing a person out (sign_out.go) are for
// administrators, and skip steps 2 and 3. The rules for copying a history of decisions or aliases
// from another log are in restore.go and restore_history.go, so that no client has to know them.
//
// # Invariants
//
//   - What reaches the Store is normalised, valid and verified. Nothing after it checks again.
//   - A refused entry has no effect: it is refused before the Store, or by the Store's own outcome.
//   - The entries of a batch go to the Store in one call and in their order, which the Store keeps.
//     Each is refused or stored by itself, and their results come in the same order. A restore keeps
//     the order too, but makes a separate call for decisions that had a log entry of their own.
//   - A batch with a condition is stored as a whole or not at all (conditional.go).
//   - Whatever this node concludes about an entry, such as a quarantine or the standing rules that a
//     description copies, goes into the log with it, so that every node applies the same.
//   - A failure after the proposal is reported as an unknown outcome, never as a refusal. A failure
//     to add hints to a response does not fail the write.
//   - A refusal is a fault.Error, which has a code but no HTTP status.
//
// # What it must never do
//
// Decide ownership, or anything else that depends on the order of the log: the Store does that
// when it applies an entry. The Store also records who sends an administrative entry.
package ingest
