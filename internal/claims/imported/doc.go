// Package imported is a cluster's record of the exports that it has imported from other databases.
//
// A finished import leaves an audit event in the name of the file's database, with the file's log index as its target
// and its selection as subject and predicate. So backups keep that record together with the data, exports do not pass
// it on, and an erasure takes a name out of it. The event's id begins with a hash of the database, so Find reads
// no other events. It reads those from the newest file back to the last one that had the selection.
//
// Invariants:
//   - Whoever may import may record. But only the index of an administrator's record spares another such import the
//     erasures before it. A digest counts whoever recorded it, since that key could store the erased claims again anyway.
package imported
