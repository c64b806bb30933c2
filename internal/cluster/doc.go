// Package cluster defines the results and errors that a cluster returns to the layers above
// it. It is part of the server, not an API for other programs.
//
// # What it owns
//
//   - The outcome of each entry of a write (write.go), and the hint that several writes belong together (gathering.go).
//   - The consistency that a read can ask for, and the state that it was served from (read.go).
//   - How a member is catching up (transfer.go).
//   - What nodes tell each other about their health (health.go).
//   - The errors that say why a write or a read failed. Every package from the index to the
//     HTTP server uses the same ones (errors.go).
//
// # Invariants
//
//   - Nodes of neighbouring versions send each other the numbers of the outcomes, so a number
//     that is in use never changes its meaning.
//   - An error claims only what is certain. If one wraps several, ErrOutcomeUnknown takes
//     precedence over the others.
//
// # What it must never do
//
// Contain logic or do I/O. It only defines values and their names.
package cluster
