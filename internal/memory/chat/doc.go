// Package chat holds the rules for conversations that are stored as texts.
//
// # What it owns
//
//   - Which words of a history are stored, in the forms in which chat libraries keep one (history.go).
//   - Which of its items are the chunks of one streamed reply (chunks.go).
//   - When a message was said, and on which day for its speaker (time.go).
//   - Which messages of a call are stored already (align.go).
//   - How a passage says which message it belongs to, and what an erasure keeps of that (mark.go, word_trace.go).
//   - Which passages are of the same message as another (place.go).
//   - Which passages and claims are the assistant's (assistant.go).
//
// # Invariants
//
//   - The same conversation gives the same messages in every library's form.
//   - System messages, reasoning and the results of tools are never stored, since they often hold what
//     was recalled.
//   - A message that is gone is recognised wherever a call has it, unless the call has it once more.
//   - A mark holds no text and no id, only numbers and short hashes.
//
// # What it must never do
//
// Any I/O.
package chat
