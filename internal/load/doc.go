// Package load groups the packages that keep a node responsive under load, by limiting, pacing or putting off its work.
// It has no code of its own.
package load
