// Package tableview reads and writes the address of a view of the console's table, and turns it into
// a query. The address holds the whole view, so that people can send it on. It also works out the data sets
// that the table offers, and the order of a file's columns from the claims that were made of its rows.
//
// Invariants:
//   - Parsing what [Address.String] wrote gives the same view.
//   - The parameters of released versions keep their meaning.
//
// It must never read from a node.
package tableview
