// Package changes tells what has changed: the feed of events, the diff between two times, the events
// and answers of a watch, the list of erasures, and what an administrator's succession or revocation
// of a signing key would change.
//
// Whether an answer has changed is decided by its values and not by their text (query.SameValues).
// Diff takes the Engine and not a Reader, because it may need two views. The invariants of package
// query apply.
package changes
