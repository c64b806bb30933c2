// Package airports runs the airports job for the benchmarks: three public lists become one table.
// The job is done by this version of StemeDB, as far as possible by version 0.2, and by DuckDB.
//
// The data is not part of the repository. Its folder holds the files that
// docs/examples/jobs/airports.yaml names, and the same job for DuckDB as duckdb.sql.
//
// Version 0.2 has no job files, so Import gives it the unchanged lists with one `stemectl import`
// each. That makes the same claims as Load, with one exception: the country of OpenFlights stays a
// name, because 0.2 cannot look up its code. Version 0.2 is also spared the descriptions of the
// predicates and the record of the import.
package airports
