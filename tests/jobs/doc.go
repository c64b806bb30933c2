// Package jobs runs the job files in docs/examples/jobs on the public data that they describe:
// it loads them, reads the table, loads them again, and loads the next edition of one source.
//
// The data is not part of the repository, and loading it takes minutes. The tests are therefore
// skipped unless -data names its folder, as make test-jobs does.
package jobs
