// Package imported is a cluster's record of the exports that it has imported from other databases.
//
// A finished import leaves an audit event in the name of the file's database, with the file's log index as its target
// and its selection as subject and predicate. So backups keep that record together with the data, exports do not pass
// it on, and an erasure takes a name out of it.
//
// Invariants:
//   - Whoever may import may record. But an administrator's import relies only on administrators' records, so that
//     no other API key can make it pass over an erasure.
package imported
