// Package corrections plans a correction: which of an agent's claims it withdraws (targets.go), and the date, period,
// list and marks with which the new claims take their place (place.go, order.go, period.go, repeats.go). The lens
// says which claim replaces which (replacing.go). The SDKs, MCP, the console and stemectl only check that plan and sign it.
// The cases in sdk/conformance run through all of them.
//
// Invariants:
//   - A correction that names a claim, by its hash or its value, takes that claim's place in time. So it changes
//     the present only if the claim was current. One that cannot keep that place is refused.
//   - One that names a value withdraws an earlier claim only if that would count again.
//   - One that names none states what holds now, and never gets a period that has ended.
//   - A value, a given date and a given period are never changed.
//   - A plan depends only on the request and the state, and planning a correction again stores nothing new.
//
// It must never write anything, or decide who may withdraw a claim. The write does that.
//
// Edge cases:
//   - To keep the order within a second, a correction may be dated a second earlier, but never into the day before, nor
//     for a fact that changes and has other sources, or more claims than are read.
//   - A corrected list keeps the period of each value that stays. If it replaces values with different periods, it has
//     none.
package corrections
