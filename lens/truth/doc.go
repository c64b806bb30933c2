// Package truth learns from the claims themselves how reliable each speaker is on
// each predicate, and which speakers copy from each other. It is what the truth
// lens weighs voices by. A speaker is a signer on one source if that pair has enough
// claims, and otherwise the signer (speaker.go). The methods call it an agent.
//
// It owns
//   - the methods: PopAccu, Accu, PooledInvestment and CRH, one file each, as
//     their authors published them but for the departures that docs/reference/truth-methods.md
//     lists, and for one more: an agent's reliability is learnt over all
//     predicates first and then on each predicate, where it stays close to the
//     overall figure if the predicate gives little evidence;
//   - the weighted median, for measurements that seldom agree exactly;
//   - the detection of copying, whose voices count for less;
//   - the choice of a method for each predicate by measurement against gold
//     labels that the method did not see;
//   - the Model, which the cluster replicates as one entry.
//
// Invariants
//   - The same claims and labels in the same order give the same model, to the
//     last byte.
//   - A record always belongs to a signer. Citing a source neither borrows nor changes
//     the record that another signer has on it.
//   - A model that was not learnt by source is encoded as version 0.2 reads it.
//   - A gold label is used in two ways only: the beliefs on its own question are
//     fixed to it while learning, and it measures a method from which it was
//     hidden. A voice that spoke after the label earns nothing by agreeing.
//   - What a model says of a question rests on the voices given alone; a model
//     never adds a value that nobody stated.
//
// The package does no I/O and reads no clock. Each method's file has its
// formula and its source.
//
// Edge cases:
//   - The likelihood of the data does not choose the method, because it favours shared mistakes.
//   - More labels can lower the accuracy, since good sources that share mistakes are then discounted as copies.
package truth
