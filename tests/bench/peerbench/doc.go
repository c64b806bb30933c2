// Package peerbench compares StemeDB with etcd, rqlite, DuckDB, its previous release and its other log store,
// judges the goals in goals.go, and prints the comparison as Markdown. `make bench-peers` runs it. It
// needs Linux, where it reads the nodes' processor time from /proc.
//
// What keeps the comparison fair:
//
//   - rqlite stores whole claims, with a unique binary hash and indexes on the question,
//     predicate, source, agent and time, and reads them by their hash. etcd stores only a
//     key and the value, so it is the bound for a store without indexes.
//   - Each system runs as three processes on loopback, or one, syncs its log, and logs to files.
//     StemeDB verifies every signature, and has search, the content defence and the access log on.
//   - Unless -bare is given, StemeDB and etcd run as in production (deployment.go). Both use TLS
//     for clients and between nodes, authenticate an application that is no administrator, and
//     hold 400 watches on the leader. StemeDB also charges quotas, knows 2,000 other API keys, and
//     removes an old record from its full audit log for each read.
//   - In each round the systems take turns, and the order rotates. A trial starts a
//     new cluster and ends by killing and deleting it, so one system's background
//     work never runs during another's trial.
//   - One process sends the same values to all of them: to etcd through its official gRPC
//     client (tests/bench/peers), and to the others over HTTP. Claims are signed and
//     encoded before the clock starts. Each version of StemeDB gets its batches in the
//     form that its own Go client sends.
//   - The clock of a load of writes runs until every node has done what it has put off: the
//     search index, the list of disputes and the tree for proofs. Reads wait for these, so
//     that the work does not pause. Processor time counts until the nodes are idle again.
//   - After each load every live node must hold exactly as many records as were
//     acknowledged, and a sample is read back. A failed request fails the run, except while the
//     leader is being replaced. One that is refused as overloaded is sent again.
//   - The application has a cluster of its own, and each of its reads must return the newest value.
//     All systems get the same number of updates. etcd's plain read stands beside both forms of answers.
//   - Each job of questions has a cluster of its own too. Its questions have no history, and their sources agree.
//   - The airports go into one new node. Both versions of StemeDB must store as many
//     claims, to within a hundredth, and every table must have the same rows, DuckDB's too.
//
// What the rates leave out:
//
//   - Answers over HTTP are searched for the expected value, whereas etcd's client decodes its own.
//   - rqlite neither verifies the signatures that it stores nor indexes words.
//   - Nobody searches during a load, so a question that gets several claims may be indexed only once.
//   - The leader learns the truth model on a timer, which counts only if it falls into a load.
//   - Loads are short and clusters are new, so there are few compactions or snapshots, and
//     StemeDB's writer finds recent questions in its cache.
package peerbench
