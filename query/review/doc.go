// Package review learns from the decisions of reviewers. It reports how each lens, and each source on
// each predicate, would have done on them, and offers the best as standing rules.
//
// # What it owns
//
//   - What a win and a loss are, and how many it takes for an offer (score.go).
//   - Whether a rule is likely to gain on the answers that it would overturn, and whether decisions have tested a
//     source on answers like those (vetting.go). That works on counts alone. overturns.go finds those answers, and
//     the few that should be decided next. candidates.go puts the results into the report.
//   - What an offer would write, and the preview of the answers that it would change (offer.go).
//
// # Invariants
//
//   - A rule is tried by answering the question in the usual way under another description of its
//     predicate (what_if.go). A score or a preview therefore cannot differ from what accepting would do.
//   - A lens is scored on all decisions, but offered only for the predicates on which it has won one.
//   - The offers do not depend on whether a preview is asked for.
//   - A lens that learns from gold labels is not tried on a question that has one.
//   - A lens that picks the newest claim is not tried on a question where a claim has only its edition's date.
//   - A key with a prefix gets the scores of its own subjects and no offers or candidates, because a rule holds for all.
//
// The invariants of package query apply. In particular, it writes nothing: a person accepts an offer.
//
// # Edge cases
//
//   - A win turns a wrong answer or a tie into the decision. A loss spoils a right answer, or turns a tie that includes
//     the decision into a wrong answer. Of many values, only the decided ones are compared.
package review
