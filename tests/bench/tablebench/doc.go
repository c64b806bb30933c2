// Package tablebench loads the airports of docs/examples/jobs into a node of its own, and times
// their table beside DuckDB doing the same job. The two take turns, and the medians are printed.
// Then it times the pages of the console.
package tablebench
