// Package recall turns a search into what an agent's memory recalls: hits (Recall), or lines for a prompt (Context).
//
// # What it owns
//
//   - The order of passages. Repeats fold into the newest, and the assistant's words come after facts and
//     people's words (repeats.go, sift.go).
//   - The mark on a passage that names an outdated or disputed value, although no claim was drawn from it
//     (marks.go, mention.go). The search index knows only current values, so earlier ones are read from the
//     store (survey.go).
//   - Which facts a context has, in which order and in which words (facts.go, fact_line.go, periods.go), and which
//     passages follow them (quotations.go, latest.go).
//   - How many candidates a context reads (context_reading.go).
//   - How the assistant's claims are set apart (assistant.go).
//
// # Invariants
//
//   - The work depends on the scope that is read, and not on other scopes.
//   - Candidates are read in their order until the page or the budget is full. How far they are read changes
//     neither their order nor which repeat is shown.
//   - A value that was forgotten is never given as a previous one.
//   - A message that a model has failed on is shown as if there were no model. No older fact makes it
//     outdated, unless the assistant names a forgotten value in it (unread.go).
//   - Stored text cannot end a line or pass for a mark.
//   - The invariants of package query apply.
//
// # Edge cases
//
//   - A passage that asks something comes with the next speaker's reply. One that only says what the listed facts say
//     is left out.
//   - After the best matches come the lasting facts, the other matches, the other facts on their subjects, and the
//     rest, newest first.
//   - The value before a temporary change is sought in the newest 200 claims.
//   - No line is cut short. Large counts of what is left out are estimates, as is a total beyond ten.
//
// # What it must never do
//
// Choose an answer, or count tokens. Only a client knows its model's tokens, so it cuts a context to its budget.
package recall
