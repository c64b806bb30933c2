// Package proof holds the formats by which a cluster proves its history and its exports, and the
// checks that need no node. They are those of transparency logs: RFC 6962 hashing, and C2SP
// checkpoints and signed notes. docs/reference/signing.md describes them for other languages.
//
// # What it owns
//
//   - The Leaf of a stored record. The tree has one for every version of every record, in the
//     order in which they were stored. Only an erasure stores a second version at a position.
//   - Checkpoints and the signatures of exports, as notes that a node key signs.
//   - The checks of inclusion and consistency, and CheckRecords, which holds all records of a node
//     to its tree.
//
// # Invariants
//
//   - The bytes of a leaf never change their meaning. Another form would get another first byte.
//   - A leaf holds no text, and no hash of a text that is easier to guess than the entry's own hash.
//   - No signed text can be taken for another: the first line of an export's signature is no origin.
//   - CheckRecords needs memory for what was erased, but not for what is stored or has expired.
//   - A record may be missing without an erasure only below a horizon that the tree itself has.
//
// # What it must never do
//
// Talk to a node, or decide which node keys to trust.
package proof
