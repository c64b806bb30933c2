// Package console serves the web pages for people who check claims, at / and below
// /console/. docs/use/console.md describes them.
//
// The console is a client of the API. It calls the API's handler in process, in the
// visitor's session, so it cannot show or change anything that the visitor's API key could not.
// It can change memories as an administrator even where the node has no API keys (page_memory.go).
// The cluster page also asks the members for their reports, once the API has shown the visitor
// the cluster. Sessions and the time of the last visit are cookies that any node can read, so the
// console keeps no state in a node.
//
// A page is a function from a [visit] to a [page], in a file page_*.go named like its template.
// console.go lists the routes, actions.go has the plain forms, and script_routes.go the routes
// through which static/console.js, bundled from sdk/typescript, signs and follows changes.
// api_reference.go lets a session read /docs.
//
// Invariants:
//   - A page prints the v1.Answer that the API gives, and works out no answer, verdict or reason.
//   - What a terminal shows too follows the rules of package presentation.
//   - A form carries the log index that its page has shown, and stores nothing if what it is about has changed since.
//     Sent again, to any node, it stores nothing and reports success (form.go).
//   - The import form holds its state in one field. A choice stays until the visitor changes it (import_state.go).
//   - A rule's preview counts every answer that would read differently, and is stale once any of its rows differs,
//     listed or not (rule_offers.go). So is that of an edition (import_changes.go), and of forgetting a passage (memory_forget.go).
//   - One gesture is one action: no button takes the second click of a double click, or a key that repeats (static/gestures.js).
//   - A refused form or filter comes back with what was typed (form_refused.go), and with advice that a visitor can
//     follow (problem_words.go).
//   - The node reads typed names, values and times, also for the script, as the other front ends do (state_*.go).
//   - Stored text reaches a page only through html/template, after clip or visible, and
//     inside an element that isolates its direction.
//   - There is no inline script or style. Pictures are SVG, placed by attributes.
//   - A page makes a bounded number of reads, because they are charged as one.
//   - No page shows or counts an internal source (internal_sources.go).
//   - A figure that is older than the data, or still being counted, says so (figures.go).
//   - A live page that has not changed adds nothing to the audit log (live.go).
//   - The API's warnings on a write reach the visitor without the form's help (warnings.go).
//   - The secret of an API key is used to sign in, and is neither kept nor passed on. That of a
//     new key appears only in the response to the form that has created it.
//   - A visitor's signing key must never reach the server. For an import, package importer decides
//     what is to be signed, and the browser returns signatures (import_signing.go).
package console
