// Package sheet writes rows for spreadsheets and programs: CSV, NDJSON, Parquet, SQL and Excel workbooks.
//
// Rows are streamed, so memory does not grow with their number: Parquet, SQL and workbooks keep them
// in a temporary file, and write nothing before they are closed. A text stays a text even if it looks
// like a formula, and a number stays a number. The server and stemectl share these writers, and Layout.Check, which
// tells whether a format would lose a value.
package sheet
