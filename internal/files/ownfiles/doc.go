// Package ownfiles tells the files that StemeDB makes in a data directory from those that other
// programs leave there, such as ._NAME, .DS_Store or a sync program's "conflicted copy".
//
// # What it owns
//
//   - The names of everything in a data directory (names.go). A new kind of file needs a pattern
//     there, or it counts as foreign.
//   - Listing, removing and moving folders without touching what is foreign. The package ownfs
//     does the same for Pebble.
//   - Finding the foreign files of a data directory, and the warning that names them.
//
// # Invariants
//
//   - A foreign file or folder is never opened, removed or moved.
//   - One of our folders that is removed or moved stays behind if it holds something foreign. With
//     nothing of ours in it, it counts as missing.
//   - A removal or a move that was interrupted can be repeated.
//
// # What it must never do
//
// Judge a file by its content, or import the server: stemectl uses it.
package ownfiles
