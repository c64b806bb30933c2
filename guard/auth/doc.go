// Package auth determines who sent a request and what that sender may do. Package limits determines
// how much the sender may use.
//
// # What it owns
//
//   - API keys (keyring.go): how their secrets are made, what is stored of them, and the keyring,
//     which finds the API key of a presented secret in constant memory and without a lookup in the
//     index.
//   - Console sessions (session.go): an identity with a role, a prefix and an expiry, in a token
//     that a node signs with its node key.
//   - The sessions of people with a company account (person.go): they end when the identity provider
//     or the rules change, and an administrator can end all of one person.
//   - Rights (rights.go): what a route can demand, and which rights each role has.
//   - Restrictions (access.go): whether an API key may store an entry or ask about a subject.
//   - Limits on sources and classes (source_limits.go): what a limited key may cite, and how it is refused.
//   - Write-only keys (write_only.go): a supplier's key lacks the right to read. Package httpapi lists the exceptions.
//
// # Invariants
//
//   - A secret is never stored, logged or put into an error. The replicated log holds only its
//     hash, and messages and responses name the API key by its id.
//   - Nothing in a session is derived from a secret, and the contents of the log are not enough to
//     forge its token.
//   - Secrets are compared in constant time. Ids are not secret.
//   - A route that declares no demand is served to nobody.
//   - Every result is a function of the API keys, the request and the time that is passed in, and
//     for a person also of the node's settings. API keys change only through the replicated log, so
//     all nodes that have applied a change give the same result.
//
// # Edge cases
//
//   - A key's limits are checked before an edition is staged, and again when it is published.
//
// # What it must never do
//
// Read a clock, know HTTP or the index, or take a claim's signature as proof of who sent a request.
package auth
