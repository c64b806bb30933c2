// Package segments is an inverted index in one folder. It stores documents, each of which has an id,
// a record and a set of terms, and finds them by id, by term, and by a range or a pattern of terms.
//
// It keeps no frequencies, positions or fields, because package search needs none. A general-purpose
// engine took several times as long to write and merge the same terms.
//
// # What it owns
//
//   - Segments, which never change (segment.go, postings.go). A Batch makes one in memory (batch.go),
//     and a merge writes several into one file (merge.go).
//   - The Set of the current segments with the documents that were deleted from them (set.go), and
//     the goroutine that saves and merges them (save.go).
//   - The files in the folder: the segments, and the manifest that lists them (manifest.go).
//
// # Invariants
//
//   - The batches of one Apply and their note become visible together. They are saved together a
//     moment later, so after a crash the folder holds the state after some Apply.
//   - An id has at most one document that is not deleted.
//   - The documents of a segment are numbered in the order of CompareIDs.
//   - Segments hold no pointers, so their size costs the garbage collector nothing. A merge needs a few
//     bytes of memory for each document and term, and its size is bounded.
//   - Every file has a checksum, and a merge verifies those of its inputs. Readers trust the bytes that
//     are mapped into memory, so they must be ready for a panic if a file is damaged while it is open.
//
// # What it must never do
//
// Interpret a term or a record, or touch a file whose name is not one of ours (package ownfiles).
package segments
