// Package spelling compares names that people and agents write in different ways.
//
// It has three degrees of likeness. Names with the same Key differ only in case, spaces
// and underscores, and are safe to join. Names with the same Loose key may also differ in
// accents, hyphens and dots; Variants finds them in a sorted index. Similarity ranks the
// rest: typing errors and parts of names.
//
// Same, SameSubject and SameSource are the rule by which tools adopt a spelling that is in use,
// and Alike finds the names that they only point to.
//
// The package is pure. Nothing stored depends on it, so its rules may change.
package spelling
