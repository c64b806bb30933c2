// Package restoring sends the records of another log to a cluster, for the restore of a backup and for
// the import of an export.
//
// A Sender gathers records into requests, and tells the node which history each decision or alias
// continues. The node decides what is added and where a new log entry begins.
//
// Invariants
//   - Records are sent in the order in which they are given, one request after the other.
//   - A history may have any length, and may be spread over any number of requests.
//   - Memory is bounded by one request, and one digest for each history.
//
// It never leaves out a record, changes one, or reads what the cluster has.
package restoring
