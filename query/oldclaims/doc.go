// Package oldclaims reports on expiry: its setting, how far it has come, and what becomes of the claims before a
// horizon. It counts those with the planner that the leader uses, so a preview and the result agree. Nothing is stored
// for the counts, and they come in pages of questions. For the doctor it takes a sample instead.
//
// The invariants of package query apply.
package oldclaims
