// Package httpapi is the HTTP server of a node. A handler parses its request, makes one call, and
// responds. Package query answers the reads, and package ingest takes the writes.
//
// # What it owns
//
//   - The routes. Each is declared once, next to its parser: who may call it, its parameters, responses
//     and problems, its weight, and what the audit log can tell of it (audit_reach.go).
//     Both the server and /openapi.json are made from that declaration.
//     A file route_*.go holds the routes on one topic, and routes.go lists them all.
//   - Parsing: media types, the limits of bodies and their lists, and strict query parameters.
//   - Access: which API key or console session a request has (authenticate.go, sessions.go), what
//     that may do (authorize.go), and what the request costs (quotas.go).
//   - Which requests wait in the line of package overload, and when (overload.go). A flood is refused before
//     net/http reads it (early_refusal.go).
//   - Which reads are heavy, and so have to share the processors (heavy_reads.go).
//   - When a watch wakes: for its own events, for a heartbeat, and when it has to end (watch_hub.go).
//   - Errors: each becomes an HTTP response in errors.go, by the table in error_codes.go.
//   - The port: time-outs, the number of open connections, and which host names and origins may
//     use it (cors_origins.go).
//   - Request ids, the access log with what each request has stored, the audit of reads, and the metrics of HTTP and queries.
//
// # Invariants
//
//   - Every response that is not a success is problem JSON with a stable code, whether the cause
//     is an unknown route, a panic, or a cluster without a leader.
//   - A parameter that is not understood is an error. If it were ignored, a misspelt filter
//     would widen an answer.
//   - A read that names another cluster is refused, because its positions mean nothing in this log.
//   - A request that names another database is refused before anything of it is read, charged or stored.
//   - A response of status 500 tells the client only its request id, and the log has the rest.
//     Bodies are never logged.
//   - No label of a metric has a value that a client chooses.
//   - Probes answer from the first moment, even before the Store is attached.
//   - A route that does not say who may call it serves nobody. A read that declares nothing else is heavy, and
//     the audit log takes it for one that may cover any subject.
//
// # A new route
//
// Write a function that returns the route, and add it to the list in routes.go. There are three kinds:
//
//   - read makes a route from a parser and a read of query or its parts; route_answers.go has short ones.
//   - accept makes a route that stores one entry, such as a vote; see route_entries.go.
//   - Any other route names a method of Server as its handler; see route_admin.go.
//
// # What it must never do
//
// Work out an answer, validate a claim, or know how a Store is made. It declares the interfaces
// that it needs, and cmd/stemedb connects a node to them.
package httpapi
