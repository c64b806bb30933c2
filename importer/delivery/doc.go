// Package delivery gets signed claims to a cluster, for the imports of both tables and exports.
//
// It sizes requests to the line (Pacer), foresees whether the quotas suffice (CheckQuota), asks
// which claims are blocked (Screen), and keeps how far an import has come (State). SendAliases
// sends aliases in batches.
//
// Invariants
//   - Claims are sent in the order in which they are given.
//   - Once a quota has refused a claim, its signer's later ones are refused too.
//
// It never makes, signs or changes a claim.
package delivery
