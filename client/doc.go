// Package client is the Go SDK of StemeDB: it makes signing keys, builds and signs
// claims, and talks to a cluster.
//
//	keys, err := client.OpenKeyring("keys")
//	key, err := keys.Key("fda")
//	db, err := client.New([]string{"http://localhost:18180", "http://localhost:18190"})
//	claim, err := client.NewClaim("Semaglutide", "nausea_rate", assertion.Number(15.8)).
//		Source("Ozempic label", assertion.Regulatory).Confidence(0.95).Sign(key)
//	answer, err := db.Assert(ctx, claim)
//
// HTTPS endpoints are verified with the system's certificate authorities and those in the file
// that STEMECTL_CA names, or else only with those of WithCAFile or WithRootCAs. The file is read again when
// a certificate is not trusted, so a running client follows a rotation of the CA. If it is still not
// trusted and no other node answers, a request fails after one try of each endpoint.
//
// # Writing facts
//
// An application that only needs the last thing it wrote to count uses a Writer:
//
//	shop, err := db.Writer("shop.example", assertion.Observational, key)
//	written, err := shop.Set(ctx, "sku-1", "price", 20)
//
// If any write is stored but does not count, its result says why. The client also logs a warning, once
// for each reason; see WithLogger.
//
// # Retries
//
// A claim is identified by its content, so sending it again is always safe: if
// the first try did take effect, the answer is `exists`. The client therefore
// retries transient errors: no connection, a lost connection, 503
// (no leader, outcome unknown, overloaded, stopping), 502 and 504. It tries
// every endpoint first and then waits, longer each round, with jitter,
// until the attempts or the context are used up. After a 429 it waits as long as
// the node asks, up to 30 seconds, and it makes the proof of work that a node
// demands. Each node grants a share of an API key's rate, so the client asks the others
// before it waits for that. Other 4xx answers are returned at once.
//
// A client has at most 256 requests under way at each node. This window narrows while the node answers
// `overloaded`, unless that is about heavy reads, and widens again as requests are served. Further calls go to
// another node, or wait in the client. One that waits for as long as a node may be silent counts as refused.
//
// Retries must not multiply an overload either, so one after `overloaded` costs a credit. The calls of
// a client share its credits, and earn them by being served. A call that finds none pauses. If it
// still finds none, it goes on as if that attempt had been refused too. Failing it at once would
// lose most of a burst that the nodes can work off. Watches need no credits, since their number
// does not grow while they are refused.
//
// If a node accepts a request and does not answer, the client waits for a part of the
// context's remaining time. That is at least 1.5 seconds, or as little as one second to leave half
// a second for another node. It then sends the request to that node, and starts with it from
// then on. With two or three nodes, set deadlines to twice the time that the slowest answer
// takes to begin.
//
// # Time limits
//
// The context's deadline is absolute. The client's own limits measure silence, so nothing that keeps
// moving is cut off, and reading a stream from a node that hangs fails after 30 seconds. An export, a
// backup or an erasure may be silent for longer, as long as its node answers GET /livez.
//
// # Order
//
// AssertBatch stores claims in their order, however many there are. It sends one request at a
// time, repeats a request as a whole, and sends nothing after one that has failed. Calls that run
// concurrently have no order among each other. Once a node has offered to take canonical bytes,
// batches are sent so instead of as JSON. That takes less time and stores the same claims.
// It uses about as much of a quota.
//
// # Reading one's own writes
//
// With the option ReadYourWrites the client remembers the highest log index
// that it has seen in an answer and sends it as min_index, so that even a local
// read on another node sees what it wrote.
//
// # Older nodes
//
// The client works with nodes of its own version and of the previous one. If a node of a lower version does not
// understand a request, the error is ErrNodeTooOld and names the node's version. Upgrade nodes before clients.
//
// # Other databases
//
// A client stays with the first database that has answered it, and a restore keeps a database's name. A node of another
// one refuses with v1.CodeOtherDatabase before it does anything, and the client tries the next endpoint. If only
// such nodes answer, a watch or a call with a position ends with v1.CodeHistoryMismatch. Methods that take the
// number of an endpoint, such as Health, ask that node whichever database it belongs to.
//
// # Restores
//
// A restored cluster has a new id, and a gap in its log where writes were lost. The client notices that, and
// carries on with the new log. A watch or feed cannot carry on without
// missing changes, so it ends with v1.CodeHistoryMismatch.
//
// # Edge cases
//
//   - Of three nodes, a silent one is left after half of the time until the deadline, and of five after a third. That is
//     at least a second, and usually at most 15 seconds.
//   - While most retries are refused too, about one refused call is retried for every ten that are served.
package client
