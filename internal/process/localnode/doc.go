// Package localnode lets several processes share one embedded node on a folder. The first user
// starts the node, later ones join it, and it stops when the last one has gone and erased
// content is purged. `stemedb local` and `stemectl mcp --data-dir` are users; the SDKs run the
// former.
//
// # What it owns
//
// The folder "local" in a data directory, which only its owner can enter:
//
//   - users: each user holds a shared lock on it. The node stops as soon as it gets an exclusive
//     one, and keeps that until it has ended, so that a new user waits rather than joins it.
//   - lasting: a user that stays, such as a memory, holds a shared lock on it too. The node then keeps
//     current what it would otherwise build only on demand.
//   - running: whoever gets its lock starts the node, which inherits the lock for its lifetime.
//   - address: the URL of a node that is ready. It counts only while that node has it locked.
//   - model: in its first line, the URL of an embedding service for the node. The Python SDK writes
//     it, and it counts only while the program that runs the model has it locked.
//   - api-key: the secret of an admin API key.
//   - keys: the signing keys of the agents. If it has the file only-these, the data directory has kept them
//     from its beginning, and so takes none from the user's keyring (keys.go).
//   - log and log.1: the messages of the last two nodes. An erasure empties them, and the file
//     purged says for which erasures that was done.
//   - recovered: warnings that no user has read yet. The first one renames the file to told, where
//     the other users of the same node find it.
//
// It also gives the data directory a .gitignore, unless that has one.
//
// # Invariants
//
//   - Only locks say who is alive. The system releases them however a process ends, so nothing
//     has to be cleaned up after a crash, and no process id is trusted.
//   - The node has a session of its own, and outlives the user that started it.
//
// # What it must never do
//
// Open the data itself, or import the server: stemectl uses it, and also builds for Windows.
package localnode
