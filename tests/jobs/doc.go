// Package jobs runs the job files in docs/examples/jobs on the public data that they describe:
// it loads them, reads the table, loads them again, and loads the next edition of one source.
// With the job of the countries, it checks that file times and changed cells have no side effects,
// and that the table reaches SQLite and DuckDB with its types.
//
// The data is not part of the repository, and loading it takes minutes. The tests are therefore
// skipped unless -data names its folder:
//
//	go test -count=1 -timeout 30m -v ./tests/jobs -data "$PWD/.cache/data"
package jobs
