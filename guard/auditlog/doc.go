// Package auditlog keeps a bounded log, on Pebble, of who asked this node what. Entries are written
// after the answer has been sent.
//
// The package owns the numbering, the bound and the lookup by agent, while its caller supplies the
// content of an entry. Recording never waits: an entry that cannot be queued is dropped and
// counted. Entries are synced within a second, so the newest may be lost with the process. Each time
// from which entries may be missing is stored as an entry of its own (gaps.go).
//
// Entries are written in groups, because waking the writer and committing cost more than an entry does
// (write.go). A read of the log first writes what is queued, so it sees every entry that was recorded before it.
//
// A search goes through the entries (search.go), and needs no index that an erasure would have to clean. A record
// proves that a subject was not read only if its route declares that it cites all, or that the request named other
// subjects (filter.go). The caller supplies those declarations.
//
// An erasure takes the words out of all earlier entries (erasure.go).
//
// Lines hands the same entries to a log collector, on the same terms, and marks its own gaps. No erasure reaches that copy.
package auditlog
