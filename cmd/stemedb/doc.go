// Command stemedb is the StemeDB server.
//
//   - serve runs one node, dev a whole cluster on loopback, and local an embedded node that
//     the processes of one user share.
//   - prepare writes the keys of a secure cluster and a bundle for each node, and setup installs one.
//   - config prints the effective settings, version says which build this is.
//   - certs ca makes a certificate authority, certs node the certificate of a node.
//   - The others work on the data directory of a stopped node: backup saves it, restore
//     creates one from a backup, set-aside empties it so that the node joins a restored cluster,
//     export writes its claims to a file that any cluster can
//     import, recover makes a cluster of the one node that is left, compact shrinks the
//     raft log, convert-log moves it to the other log store, and purge applies
//     erasures to a retired data directory.
//
// # What it owns
//
// The process: signals and exit codes, the HTTP listener, the logger, Go's memory limit, the
// registry of metrics, and the adapter that lets the API use a node. A server is
// wired together here and nowhere else.
//
// # Invariants
//
//   - HTTP listens before the node opens its data, so that probes are answered
//     however long the recovery takes. When the listener closes, requests under way
//     are still answered, for as long as shutdown-timeout allows.
//   - Leadership is handed over before the listener closes: requests under way
//     succeed on the new leader.
//   - A running node never waits for the reader of its log, and outlives it. A process that ends
//     gives that reader a few seconds for the last lines.
//   - os.Exit is called in main only, but for the second signal, which does not
//     wait for the node, and for an embedded node whose folder is gone.
//
// # What it must never do
//
// Apply any rule about claims, or read a setting of StemeDB from elsewhere than
// cmd/stemedb/settings. Of the Go runtime's own it looks at GOGC and GOMEMLIMIT.
package main
