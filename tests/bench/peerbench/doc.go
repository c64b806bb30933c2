// Command peerbench compares StemeDB with etcd, rqlite and its own version 0.1,
// and prints the comparison as Markdown. `make bench-peers` runs it. It
// needs Linux, where it reads the nodes' processor time from /proc.
//
// What keeps the comparison fair:
//
//   - Each system runs as three processes on loopback with its default settings,
//     fsync included, and logs to files. StemeDB verifies every signature, and has
//     search, the content defence and the access log on.
//   - In each round the systems take turns, and the order rotates. A turn starts a
//     new cluster and ends by killing and deleting it, so one system's background
//     work never runs during another's turn.
//   - One HTTP client sends the same values to all of them. Writes are signed and
//     encoded before the clock starts.
//   - After each load the cluster finishes what it has put off, such as search
//     indexing, and that counts towards the processor time of the load.
//   - After each load every live node must hold exactly as many records as were
//     acknowledged, and a sample is read back. A failed request fails the run,
//     except while the leader is being replaced.
//
// What the rates leave out:
//
//   - etcd is reached through its JSON gateway, an extra hop that its gRPC clients avoid.
//   - On a busy machine StemeDB puts off search indexing until the load has ended.
//   - Loads are short and clusters are new, so there are few compactions or snapshots, and
//     StemeDB's writer finds recent questions in its cache.
package main
