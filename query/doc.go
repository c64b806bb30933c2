// Package query answers reads. It knows nothing of HTTP.
//
// A read takes a Reader and a typed request, and returns a response of api/v1. Run opens a view,
// calls one read and closes the view again:
//
//	result, err := query.Run(ctx, engine, options, query.Reader.Skeptic, request)
//	result, err := query.Run(ctx, engine, options, find.Find, request)
//
// The reads of one question, and those of names, sources, decisions, imports and keys, are methods of
// Reader. The others are in the parts lint, schemachange, records, changes, find, recall, periods, texts, table, disputes, oldclaims and review,
// which import this package. They get the labels of matched rows from package label, and go through
// many entities with package pass. Package history replays the past of a question.
// Exports are made by package exporter, and package writecheck says whether a write counts. Package answercache
// keeps encoded answers.
//
// # What it owns
//
//   - How a question is read: under which names of its subject and predicate, by which rules,
//     and whether from stored sums, its latest claims or all of them (resolve*.go, package prepared). One function,
//     decide in resolve_ways.go, chooses among those ways. Every answer goes through this one path, so that all reads agree.
//     The lenses do the arithmetic.
//   - What becomes of a question that is asked about a time whose claims have expired (expired.go).
//   - The one exception: when a lone claim is the answer without a lens (lone_claim.go).
//   - Which decisions stand on a question, and whether they are challenged (decision_rulings.go,
//     decision_challenge.go). The state in which one was made is in its record, or else found in the log
//     (decision_state.go, decision_past.go).
//   - How an answer names the source and the signers of a claim (answer_sources.go).
//   - What to suggest for a question without an answer (suggest.go).
//   - Where a read waits for what an embedded node builds on demand (needs.go).
//   - The hints that come with the response to a write (own_claims.go, replaced_claims.go and
//     name_warnings.go).
//   - Which spelling of a name is in use (spellings.go). Sources are found by spelling through a
//     table in memory that follows the log (source_spellings.go). Lists of names leave passages out.
//
// # Invariants
//
//   - A Reader sees one state, and a response holds nothing of its view.
//   - The work and the memory of a read are bounded. A response that was cut short says so. A page
//     is bounded by bytes as well as by its limit, and its cursor says whether more follows.
//   - A reader is shown only what belongs to the scope in its Options, by the rules of package scope
//     (scoped_view.go). Checking the subject that a request names is left to the caller.
//   - Requests are valid and complete: the caller has checked them and filled in the defaults.
//   - A refusal is a fault.Error, which has a code but no HTTP status.
//
// # Edge cases
//
//   - Repeating the present decision word for word, without a condition, is a retry. It makes a new decision if
//     sources have left the old one or its row has changed, but does not end a challenge by a contrary claim.
//   - An approved claim is hidden from a known_at before its review.
//   - Reading or updating a value reads at most three times as much after 100,000 updates as after 20. Among other
//     things, a decision, an edition or two names make that grow with the history (see otherShapes in httpapi's tests).
//
// # What it must never do
//
// Write, read a clock, or know how the state is stored. It declares the interfaces that it needs
// in view.go, and gets the time in Options.
package query
