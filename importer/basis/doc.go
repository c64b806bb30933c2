// Package basis asks a cluster for what an edition is read against: the descriptions of its predicates,
// the values of the last edition, and what the source's earlier files have settled (history.go).
// Package table draws the conclusions.
//
// Invariants
//   - Everything comes from the cluster or the job, so an edition is read alike on every machine.
//   - A description in the job outranks the stored one, which it is about to replace.
//   - Only the claims of the key that made a source's last edition, and of its predecessors, count as that edition.
//   - The imports of a source are read before its claims, and each only once until Forget (cache.go).
//   - What the API key may not read is taken as absent.
//
// It stores nothing.
package basis
