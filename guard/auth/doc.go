// Package auth decides who a request comes from and what it may do. How much it
// may use is decided by package limits.
//
// # What it owns
//
//   - Whose a request is (keyring.go): how secrets of API keys are made, what is
//     stored of them, and the keyring that finds the key of a presented one in
//     constant memory and without a look-up in the index.
//   - Sessions of the console (session.go): an identity with a role, a prefix and an
//     expiry, in a token that a node signs with its own key.
//   - What that key may do (access.go): which role meets the demand of a route, and
//     whether the key may store an entry or ask about a subject.
//
// # Invariants
//
//   - A secret is never stored, logged or part of an error: only its hash is in
//     the log, and the key's id is what logs and answers name.
//   - Nothing in a session is derived from a secret, and nothing in the log suffices to
//     make its token.
//   - Secrets are compared in constant time. Ids are not secret.
//   - A route that demands nothing in particular is served to nobody.
//   - Everything here is a function of the keys, the request and the time handed
//     in. Keys change only through the replicated log, so that each node decides
//     alike once it has applied the change.
//
// # What it must never do
//
// Read a clock, know HTTP or the index, or take a claim's signature for proof
// of who sends a request.
package auth
