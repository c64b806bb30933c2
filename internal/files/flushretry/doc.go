// Package flushretry makes Pebble pause before it repeats a flush or a compaction that has failed.
//
// Pebble repeats both at once and for ever, which takes a whole processor while a disk is full or a
// folder is gone. It reports the failure while it holds its main lock, so the pause cannot be taken
// there: reads would wait too. It is taken when the next attempt creates a table, or fails to open one.
package flushretry
