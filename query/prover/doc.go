// Package prover makes the checkpoints and proofs of package proof from the leaves in a node's index.
//
// # What it owns
//
// The levels of the Merkle tree above the leaves. They are not in the index, and no write waits for
// them. From the level of a tile of 256 leaves upwards they are kept in memory, at a quarter of a
// byte for each leaf. The caller keeps them close to the log with Prover.Advance, and the roots of
// the tiles are saved in a file (cache.go). A request reads only the leaves that are newer, and the
// tiles that its proof passes through.
//
// # Invariants
//
// What is remembered holds for every later state of the node, because leaves never change. A node
// whose history is replaced starts its process anew. Saved tiles are used only if they are of the
// same cluster, and if the last of them follows from the node's leaves.
//
// # What it must never do
//
// Sign a tree that it has not computed from the leaves, or decide who may see a record.
package prover
