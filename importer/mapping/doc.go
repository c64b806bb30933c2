// Package mapping turns the rows of a table into unsigned claims.
//
// A Mapping says which column becomes what. It can also compute further columns (Field) and skip rows
// (Condition). Input.Plan reads a whole file by a mapping, and returns a Plan. The plan reports how it has
// understood the file, and Plan.Each goes through its claims, reading the file again each time.
// Package table does the reading of files.
//
// Invariants
//   - A file that can be read in more than one way gives no plan.
//     That includes rows that look like totals or notes (stray_rows.go), rows with the same question, source and time
//     that differ (shared_keys.go), lists of numbers (sets.go), versions in a guess (versions.go), and years of two digits that would lie far ahead
//     (short_years.go). The error is then a table.Ambiguity, each of whose ways is a key of the mapping.
//   - What a schema or the source's earlier files have settled is not asked (history.go).
//   - Periods that follow each other day by day include their last days (last_days.go).
//   - A file and a mapping always give the same claims, in the order of their rows.
//   - A plan refuses all that a node would refuse for the claim alone, such as a future time.
//   - A bad cell or row is refused, and the rest is read. A refusal keeps the file's own cells.
//   - Descriptions decide how the columns are read, and a value that does not fit is refused as in a set (descriptions.go).
//     With Input.Basis, the last edition decides what they leave open.
//   - The values of a predicate that is described as a date are given in the form of ISO 8601. The order of day
//     and month is that of the source, and a file that contradicts it gives no plan (dates.go).
//   - An amount in the currency that is its predicate's unit is given without that currency (amounts.go).
//   - A workbook's percent cell gives the number that it shows if the unit is % and the column has no scale (percentages.go).
//   - The values of a list in one cell are marked as a list, so they all count. They are a set,
//     unless the column is read as one ordered value. A plain import also marks them as complete (complete_lists.go), and
//     an empty list unsets (empty_lists.go).
//   - A plan keeps one bit in memory for each claim. All else that grows with the file is in temporary files.
//   - Plan.Each fails if the file has changed since it was opened.
//
// It never signs or sends a claim, and never makes up a part of one that neither the row nor the mapping gives.
//
// Edge cases:
//   - A column's name that matches none exactly is compared without case, spaces, underscores and hyphens.
//   - With a column of predicates, each predicate's values count as a column.
//   - Numbers stay texts if the source's earlier import stored them so. In an edition, another spelling of a day is no
//     change.
package mapping
