// Package table makes the resolved table, which has a row for each entity and a column for each predicate.
// Its cells are the same answers as those to single questions. Maker.Table checks a request, and Table.Write sends the rows.
//
// # What it owns
//
//   - Which rows and columns a table has (table_entities.go, table_imports.go, table_rows.go, table_columns.go).
//     With conditions, it tests only the candidates of a find.Selection. To filter by verdict without
//     resolving every row, it asks a VerdictIndex, which package disputes implements.
//   - Where a page begins: at an offset, or behind a name without reading the rows before it
//     (TestAPageAfterANameIsThatPartOfTheWholeList).
//   - The cell of a column that passes through a reference, which joins the cells of its targets (table_hops.go).
//   - Holding rows back, so that one pass over the log tells since when their cells have held (table_since.go).
//   - The schema of the table, and the one rule that turns an answer into a typed cell (table_types.go).
//
// The invariants of package query apply, except that a table takes as long as its entities need.
//
// # Edge cases
//
//   - Finding the subjects of given sources reads up to 20,000 claims. Beyond that, every subject is tested.
//   - A row that an alias renames between two pages counts as new.
package table
