// Package datasets fetches the public data that some benchmarks and tests need, and derives their
// inputs from it. `make datasets` runs it, and README.md in this folder gives the licences.
//
// Every published file is named by a commit or by the version of a package, and nothing depends on
// chance, so that everybody gets the same inputs. The folder of a set appears only once it is
// complete, and a folder that exists is left alone. No data is part of the repository.
package datasets
