// Package spelling compares names that people and agents write in different ways.
//
// It has three degrees of likeness. Names with the same Key differ only in case, spaces
// and underscores, and are safe to join. Names with the same Loose key may also differ in
// accents, hyphens and dots; Variants finds them in a sorted index. Similarity ranks the
// rest: typing errors and parts of names.
//
// Same, SameSubject, SameInMemory and SameSource are the rule by which tools adopt a spelling that is in use,
// and Alike finds the names that they only point to. Identifiers, which are addresses, paths and
// ids, have no other spellings.
//
// SortKey orders names and other texts for people.
//
// The package is pure. The blocks of erasures depend on Loose, Identifiers and Blocked. The other rules may change.
package spelling
