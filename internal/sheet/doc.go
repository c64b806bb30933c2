// Package sheet writes rows for spreadsheets and programs: CSV, NDJSON, Parquet and Excel workbooks.
//
// Rows are streamed, so memory does not grow with their number. A text stays a text even if it
// looks like a formula, and a number stays a number.
package sheet
