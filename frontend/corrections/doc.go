// Package corrections says what the correction of a memory takes over from the claims that it replaces: their period,
// and their place in a list. The MCP tool and the console use it. The SDKs have the same rules, and the cases in
// sdk/conformance/memory check all four.
//
// Invariants:
//   - A period that has ended is passed on only by a claim that the caller has singled out. Otherwise the caller
//     states what holds now.
//   - A correction is its signer's newest claim. So its period ends where later claims had taken over.
//
// It must never read or write anything.
package corrections
