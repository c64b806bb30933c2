// Package airports runs the airports job for the benchmarks: three public lists become one table.
// The job is done by a version of StemeDB that has job files, or by DuckDB.
//
// The data is not part of the repository. Its folder holds the files that
// docs/examples/jobs/airports.yaml names, and the same job for DuckDB as duckdb.sql.
package airports
