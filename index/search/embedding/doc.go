// Package embedding is the client of a service that speaks the /v1/embeddings protocol.
//
// # What it owns
//
//   - One request and the meaning of its answer (service.go).
//   - What the node knows of the service: its state, and how long it has asked to be left
//     alone (client.go).
//   - The patience that each caller can afford: a search waits briefly (query.go), and the
//     indexer for as long as it takes (passages.go).
//   - The recognition of a model by its vector for a fixed text (fingerprint.go). Names cannot
//     do that, because some services answer to any name.
//
// # Invariants
//
//   - No request is sent before a Retry-After has passed.
//   - A text is given up only if the service embeds another one right after failing on it.
//   - An idle client sends nothing, so a service may unload its model.
//
// # What it must never do
//
// Follow a redirect, or put the address, a header, a text or the body of an error, which may
// repeat any of them, into an error or the log.
package embedding
