// Package console serves the web pages for people who check claims, at / and below
// /console/. docs/console.md describes them.
//
// The console is a client of the API. It calls the API's handler in process with the
// visitor's key, so it cannot show or change anything that the key could not. It holds no
// state: sessions and the time of the last visit are cookies that any node can read.
//
// A page is a function from a [visit] to a [page], in a file named like its template.
// console.go lists the routes, actions.go has the plain forms, and script.go the routes
// through which static/console.js, bundled from sdk/typescript, signs and follows changes.
//
// Invariants:
//   - Stored text reaches a page only through html/template, after clip or visible, and
//     inside an element that isolates its direction.
//   - There is no inline script or style. Pictures are SVG, placed by attributes.
//   - A page makes a bounded number of reads, because they are charged as one.
//   - A signing key must never reach the server.
package console
