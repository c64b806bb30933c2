// Package expiry decides which replaced claims no answer needs any more. It works on plain values. Package index
// reads the claims for it and deletes them, and the leader drives both (package node/jobs).
//
// The horizon is the time up to which history may be thinned. A claim is old if it was both committed and dated by
// then. A reading is all that a source says on a question in one second. A stretch is a run of old readings of one
// source, all of whose claims are plain and have one signer, class, confidence and stage. Its base is its newest
// reading with a complete claim, as `set` and `unset` write. Only such a claim replaces the earlier ones whatever
// the predicate's schema comes to say.
//
// The readings before the base expire, except for those that an answer may read:
//
//   - The first reading of the stretch.
//   - For each value of the base and the 12 before those, its last reading, and the reading before that run of it began.
//   - The last reading of each of its last 13 different lists.
//   - The reading after each of those.
//   - The last reading that agrees with a decided value, by which a source that has gone back challenges the decision.
//
// Keeping only the base would not do. On a fact that changes, a value overtakes another only if its run began after
// the other was last stated. Values are compared exactly here, but by their meaning in answers, and keeping
// 12 of them lets a run have that many spellings.
//
// # What it owns
//
//   - That rule (rule.go), and the reasons for which a claim is held in spite of it (reasons.go).
//   - Which late claims are not stored, because they would bring back a retracted value (retracted.go).
//   - Which settings are valid (setting.go), the replicated state, which holds apply, and how the horizon moves (state.go).
//   - The command by which the leader has claims removed (step.go). It lists positions, so the rule can be
//     corrected without a new format.
//
// # Invariants
//
//   - Every answer for a time from a question's newest base on stays the same, apart from its earlier values and its
//     counts of claims. A new rule in package lens that reads older claims must have them kept here.
//   - A reading goes whole or not at all, because a part of one would end the run of a value.
//   - Keeping a further reading never does harm. When in doubt, the claim is kept.
//   - The claim that a source stored first on a question stays, so a source keeps the team that cited it first.
//
// # Edge cases
//
//   - If the clock jumps ahead, the horizon catches up at twice its usual speed.
//   - Later writes see only what is left. A claim with an old date may expire again or shift the time at which a value
//     began, a copy of an expired claim counts as a source of its own, and gold labels ignore expired claims.
//
// # What it must never do
//
// Read a clock, do I/O, or remove anything but a plain claim.
package expiry
