// Package schemacheck stops a job, an undo, an import of an export or a restore before its first write, if its
// schemas would change what values mean.
//
// The node checks the values that it has stored (Stored). A file from another database also brings values, which
// this cluster's schemas must not change either. Only the client has those (File). Both use descriptions.Move.
// Such a file's schemas change only what they set (Merger). Its refusals have no advice, which the caller adds.
//
// It never writes.
package schemacheck
