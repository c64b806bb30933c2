// Package api is the HTTP server of a node: it turns requests into calls of a
// Store and answers into JSON.
//
// # What it owns
//
//   - The routes. Each is declared beside its handler: who may call it, its
//     parameters, answers and problems. The server and /openapi.json are made
//     from this one declaration, so that they cannot drift apart. The file is
//     named like the path: /v1/skeptic is in skeptic.go, all of /v1/keys in
//     keys.go, /v1/cluster/backup in backup.go.
//   - The door: media types, body limits, strict query parameters, validation,
//     the clock check and the verification of every signature. What passes is
//     normalised, valid and verified; nothing after it checks again.
//   - The choice between aggregates and a bounded scan for a lens.
//   - Asking without exact names: describe, find, lint and did_you_mean. A scan or
//     the search index (indexed.go) only offers candidates; the view decides.
//   - Problems: each error becomes an HTTP answer in one place, by one table of
//     codes.
//   - The bounds of the port: time-outs, sizes, and how many connections may be
//     open. Which pages of other origins may use the API, and which host names and
//     origins reach anything on the port (guard.go).
//   - Which console sessions are valid (sessions.go). Their requests act as an API key.
//   - Request ids, the access log and the metrics of HTTP and queries.
//
// # Invariants
//
//   - Every answer that is not a success is problem JSON with a stable code,
//     whatever caused it: an unknown route, a panic, a cluster without leader.
//   - A refused claim has no effect: refusal happens before the Store, or is the
//     Store's own outcome.
//   - A parameter that is not understood is an error, never ignored: a filter
//     with a typing mistake must not widen an answer.
//   - A read that names another cluster is refused, because its positions mean
//     nothing in this one's log.
//   - An answer of status 500 tells the client nothing but its request id; the
//     log has the rest. Bodies are never logged.
//   - A page is bounded by bytes as well as by its limit (package paging), and says by its
//     cursor whether more follows. fillPage and fillWindow make such pages.
//   - No label of a metric has a value that a client chooses.
//   - Probes answer from the first moment, also while the Store is not there
//     yet.
//   - A route that does not say who may call it serves nobody.
//
// # A new route
//
// Write a file with a function that returns the route, and add the function to
// routes. There are three kinds:
//
//   - read makes a route that answers a question from one state of the index;
//     conflicts.go is a short one.
//   - accept makes a route that stores one entry, such as a vote: vote.go.
//   - Any other names a method of Server as its handler: settings.go.
//
// A handler gets the request as a call, which has the store, the parameters, the
// API key, and the context to wait with.
//
// # What it must never do
//
// Decide consistency or ownership (the Store does), keep claims between
// requests, or know how a Store is made: it declares the interfaces that it
// needs, and the main wires a node to them.
package api
