// Package auditlog keeps who asked this node what, for a while: a bounded log of
// queries on Pebble, written behind the answers.
//
// It owns the numbering, the bound and the lookup by agent; what an entry says
// is its caller's. Recording never waits: what cannot be queued is dropped and
// counted. The newest entries may be lost with the process; nothing that the
// cluster promises rests on them.
package auditlog
