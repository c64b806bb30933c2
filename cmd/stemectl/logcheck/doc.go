// Package logcheck is "stemectl cluster verify-log": it holds a cluster to the checkpoint that was saved last.
//
// It owns the file with that checkpoint, and the rule of which node keys are trusted: those that the
// user names, those that the first checkpoint includes, and those that a later checkpoint includes
// which a trusted key has signed.
//
// The file changes only if every check has passed, and never goes back to a smaller tree of the same
// cluster. It must never take a node's word for anything that package proof can check.
package logcheck
