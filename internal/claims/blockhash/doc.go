// Package blockhash hashes the texts of a block, for the node that makes it and for a client that finds it in an export.
//
// The hashes are a part of the log's format, and must never change. Package erasure decides which texts a block has.
package blockhash
