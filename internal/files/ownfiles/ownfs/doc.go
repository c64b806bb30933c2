// Package ownfs gives Pebble, and the code around it, a file system in which the files that
// ownfiles calls foreign cannot be seen or removed. Pebble would take a conflicted copy of one of
// its markers for the real one, and then fail to open the database or delete the copy.
// The file system also lets Pebble work on a disk without hard links.
package ownfs
