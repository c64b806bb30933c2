// Package bodies bounds the memory that the bodies of all requests to a node take together.
//
// A body takes memory twice. It needs its own size until its answer is sent, which lasts as long as the
// client is slow. Decoding it and working out the answer take several times as much, but only for that
// time. A Budget has a part for each, so slow clients cannot hold what the others need to finish.
//
// # What it owns
//
//   - Reading a body within the budget, and the estimate of what answering it takes (budget.go).
//   - Who gets memory, who waits for it, and who is refused (pool.go).
//   - Counting the values and the lists of a JSON text without decoding it (json.go).
//
// # Invariants
//
//   - A small body takes no lock and never waits. The limit on connections bounds those.
//   - A sender gets memory only while it holds less than is free, so it leaves some for others.
//   - Requests get memory in the order of their arrival, so small ones cannot keep a large one out.
//   - A request waits for a few seconds at most. It is then refused with the code overloaded.
//   - A request that needs more than the whole budget is answered alone.
//
// # What it must never do
//
// Know a route, or how a refusal reaches the client.
package bodies
