// Package prover makes the checkpoints and proofs of package proof from the leaves in a node's index.
//
// # What it owns
//
// The levels of the Merkle tree above the leaves. They are not stored, and no write waits for
// them. From the level of a tile of 256 leaves upwards they are kept in memory, at a quarter of a
// byte for each leaf. The first request after a start reads all leaves, and later ones only those
// that are new, and the tiles that a proof passes through.
//
// # Invariants
//
// What is remembered holds for every later state of the node, because leaves never change. A node
// whose history is replaced starts its process anew.
//
// # What it must never do
//
// Sign a tree that it has not computed from the leaves, or decide who may see a record.
package prover
