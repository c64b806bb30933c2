// Command mutants measures how many small, deliberate mistakes the tests of a package notice.
// `make mutants` runs it, and tests/README.md says how to read the result.
//
// A mutant changes one place in a function: it replaces an operator, swaps true and false or break
// and continue, or leaves out a negation, a call or an assignment. The command draws a uniform
// sample from all mutants that compile. A mutant is killed if a test of its own package fails,
// hangs or runs out of memory with it.
//
// Two things keep this cheap. The tests of a package are compiled once, with all mutants of the
// sample behind a switch that an environment variable sets. And a first run without a mutant shows
// which tests reach which mutant, so that only those are run, the fastest first. Gremlins, the
// usual tool, cannot draw a sample, and compiles and runs a whole package for every mutant.
//
// The command never writes to the checkout: the changed files reach the compiler as an overlay.
package main
