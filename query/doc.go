// Package query answers reads. It knows nothing of HTTP.
//
// Each read is a method of Reader that takes a typed request and returns a response of api/v1,
// and lives in a file of the same name: Reader.Skeptic is in skeptic.go, Reader.Find in find.go.
// Run opens a view, calls one such method and closes the view again:
//
//	result, err := query.Run(ctx, engine, options, query.Reader.Skeptic, request)
//
// Some reads are different. Engine.Diff may need two views, and Table and SourceReport pass over all
// entities for as long as that takes. Exports are made by package exporter.
//
// # What it owns
//
//   - How a question is read: under which names of its subject and predicate, by which rules,
//     and whether from stored sums or from its claims (resolve*.go, package prepared). Every answer
//     goes through this one path, so that all reads agree. The lenses do the arithmetic.
//   - Asking without exact names: describe, find, search, lint and did_you_mean. A scan or the
//     search index only offers candidates, and the view decides.
//   - Chains of answers along a path of predicates (follow.go).
//   - The list of disputes and the counts by verdict, which follow the log in memory and are made
//     of the same answers (dispute_list.go, verdicts.go). The caller keeps them close to the log
//     with Engine.AdvanceDisputes. If the list fails on an event, it logs that and is built again.
//   - The last counts by verdict and reports on sources, for reads that cannot wait (kept.go). They
//     are counted again in the background until Engine.StopCounting.
//   - Passes over many entities, which resolve batches side by side and keep their order (pass.go).
//   - The hints that come with the response to a write (own_claims.go, replaced_claims.go and
//     name_warnings.go).
//   - Which spelling of a name is in use (spellings.go). Sources are found by spelling through a
//     table in memory that follows the log (source_spellings.go).
//   - What a client must sign to store a text, to state what a model found in it, or to forget
//     something (text.go, extract.go, forget.go). Lists of names leave passages out (text.go).
//   - What an administrator's succession or revocation would change (key_change.go).
//   - Cursors, and where a page ends.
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
// # What it must never do
//
// Write, read a clock, or know how the state is stored. It declares the interfaces that it needs
// in view.go, and gets the time in Options.
package query
