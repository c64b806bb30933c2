// Package periods finds the values of a question that hold only for a time, and the standing values that they have
// replaced. Contexts and the prompts of an extracting model show both, as in
//
//	father dose is unknown (previously 10 mg until 2031-11-22; before that 5 mg)
//
// An update that has ended is listed until there is a newer statement. A forgotten value is never listed.
//
// It must never change an answer. Whether the old value holds again is for a person to say: a dose usually
// returns, but last week's engineer is not on call again. The invariants of package query apply.
package periods
