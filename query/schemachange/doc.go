// Package schemachange checks new schemas against what is stored. A node runs Check before it stores a schema. A job, an
// undo, an import of an export and a restore ask for the same check before their first write.
//
// # Invariants
//
//   - No stored amount or date becomes a different one (values.go). descriptions.Move has the rule for one value.
//   - No value comes back that an edition has replaced (editions.go).
//   - Claims are read only under the names whose schemas change in such a way.
//
// The invariants of package query apply.
package schemachange
