// Package prepared keeps the claims of large questions in memory, ready to be weighed. The stored
// sums answer a plain question in constant time. Any other, such as one with a denial or an alias,
// would otherwise have to read and decode all of its claims for every answer.
//
// # Invariants
//
//   - What Load returns is exactly the visible claims of the caller's view, whether that is older or
//     newer than what was kept. So an answer does not depend on what a node has in memory.
//   - The memory is bounded. The questions that were used longest ago go first.
//
// The package decides nothing about answers: lens.Prepared does.
package prepared
