// Package lens resolves the disagreement between claims. Given the claims on one question, a
// subject and a predicate, it finds the answer and says how contested that is.
//
// A voice is one unit of support for a value: a source, or with Rules.Agents one signer of a source.
//
// An answer comes about in three steps:
//
//  1. Weigh works out what counts: which claims hold now, which were replaced or overtaken, which
//     values are equal, and which claims are copies (weigh*.go). FromSums is its shortcut for
//     plain questions, and Prepared its shortcut for large ones. Input.AdaptTo counts again where the
//     count depends on the answer, as a tolerance does (adapt.go, tolerance.go). Said is only its
//     first part: what each source says, whatever the others say.
//  2. A lens ranks the values. Each lens has a file of its name.
//  3. The judge turns any ranking into a Judgement: the shown values, their rivals, the verdict and
//     the reason (judge*.go, verdict.go, reason*.go). It is the same for every lens, except that the
//     default one puts first what an assistant has witnessed (judge_witness.go).
//
// These are the rules of versions 8 and 9. Older receipts are verified by their own: Rules.Version selects
// those of versions 3 to 7, and FromClaims and Read keep those of versions 1 and 2.
//
// # Invariants
//
//   - A lens is a pure function of its Input. The order of claims does not change an answer, and
//     apart from rounding neither does whether a tally came from sums, from prepared claims or from a scan.
//   - The order of candidates is total. Every lens ends in the same tie rule: larger support, then
//     the place of the source if all claims belong to editions or else the newest claim, then the
//     smallest canonical bytes (ties.go).
//   - As long as the same values are shown, more support never worsens the verdict, and more
//     dissent never improves it.
//   - Texts of one name are one voice, together with the source of that name, but none replaces the claims of another.
//   - An answer that is Confirmed or SingleSource has no rival.
//   - Unless an answer is Tied, exactly the numbers within the tolerance of a shown one count for it.
//   - Shares and conflict scores are between 0 and 1.
//
// The package does no I/O, reads no clock (Input.At is the time), and keeps no state.
// docs/reference/answers.md has the rules, and docs/reference/lenses.md has the formulas.
//
// # Edge cases
//
//   - One source's values under two names of a question are rivals if they have one time, or are in an edition whose
//     rows have no dates.
//   - Among an edition's rows with one date, the period that began last wins, or else the one that ends first.
//   - Evidence ages until the day that is asked for, also a future one. An imported claim ages again once its import is
//     undone or its key is revoked.
//   - If a range wins, the numbers inside it that contradict the strongest one count against it. Placeholders are shown
//     only if there is no other value.
//   - Rivals and tied numbers are grouped by the tolerance around the strongest. For a decision it is measured from the
//     decided value, and every value contradicts a decision on unknown.
//   - An announced value replaces, when its period begins, what its agent has said meanwhile without a period.
//   - A witness's claim comes first without any change of weight, so the claims against it stay its rivals.
//   - On a predicate with many values, those that a preferred source leaves out are rivals.
package lens
