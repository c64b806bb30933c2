// Package prose holds the rules for texts that are stored as claims.
//
// # What it owns
//
//   - Where a text is cut into passages (split.go).
//   - Whether a quotation occurs in a text, and in which passages (quote.go), and which words a quotation with a slip means (slips.go).
//   - What a model is asked in order to extract claims, and how its reply is read (prompt.go, reply.go).
//   - How many tokens a prompt may have, and how they are estimated (budget.go).
//   - Which part of a reply is the final answer, and not a draft in its reasoning (final.go).
//   - How the log marks an update that a node has undone or redone with its source (updates.go).
//
// # Invariants
//
//   - The passages of a text are parts of it, in order. Only the space between them is left out.
//   - Stored text enters a prompt only as a JSON string, so it cannot forge a part of the prompt.
//
// # What it must never do
//
// Call a model, or do any other I/O. Clients call their own model, and bring its reply.
package prose
