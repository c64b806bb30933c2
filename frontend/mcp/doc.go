// Package mcp offers a cluster to AI agents over the Model Context Protocol.
//
// Every tool is written once, against the Go client. stemectl gives it a client of
// remote nodes and a signing key. A node gives it a client of its own API, with the
// caller's API key and nothing to sign with (NodeHandler).
//
// # Invariants
//
//   - A tool is declared next to its handler. Its parameters yield both its schema
//     and the decoding of its arguments.
//   - Answers are short text, one item a line, within the caller's budget. Whatever
//     is cut or left out is followed by the call that reads on.
//   - Stored text cannot forge a line or a part of one: it is quoted if it contains
//     a separator or anything unprintable. Quarantined text is never shown.
//   - Every tool prints a question's v1.Answer through answerCell, and judges nothing itself.
//   - Names are looked up before a tool runs, so that it reads and signs the spelling in use. Only a
//     tool that reads takes the label of a matched row for its key.
//   - With a scope, every request to the node names it, so no tool filters answers itself. Only the
//     names of agents are read outside of it.
//   - A refusal is an error of the tool, not of the protocol, and names the next call.
//
// # What it must never do
//
// Let the agent see or choose the signing key, sign something other than what was
// sent (such as a rounded number), or decide what an API key may do.
package mcp
