// Package airports runs the airports job for the benchmarks: three public lists become one table.
// The job is done by a version of StemeDB that has job files, or by DuckDB with airports.sql.
//
// The data is not part of the repository. Its folder holds the files that
// docs/examples/jobs/airports.yaml names, and `make datasets` makes it.
package airports
