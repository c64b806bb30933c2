// Package openfiles divides the process's limit on open files among the parts of a node.
//
// Connections are files too. Without a division, clients that only keep connections open would use
// up the limit, and the node could no longer write its log or its index.
//
// # Invariants
//
//   - For a limit of 256 or more, the shares together leave a reserve of at least an eighth, for the log,
//     snapshots, search and the connections that the node opens itself.
//   - Only the share of HTTP keeps growing with the limit. The setting http-max-connections bounds that one.
//
// # What it must never do
//
// Count files or change the limit. Each part keeps to its share, and Go has raised the soft limit
// to the hard one before the program starts.
package openfiles
