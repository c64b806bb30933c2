// Package fetch gets the table of a source from a URL or from the output of a command. It lies under
// cmd/stemectl so that no node and no console can import it.
//
// Invariants
//   - A table is whole or an error: after any status but 200, a short download, a failed command or a
//     timeout, nothing of it is read.
//   - A server that answers 429 or 503 is asked again, but never sooner than it says (retry.go).
//   - A reply that names a next page is marked as partial, which package table refuses. That page is
//     never fetched (pages.go), but the refusal shows a command that gets all pages (pages_command.go).
//   - Secrets come from the environment. An input is named as the job writes it, without the URL's user
//     and query, and the values of variables are taken out of errors and of a command's messages.
//   - A job's headers go only to the server that it names, and no redirect leads from https to http.
//   - A command that is given up ends together with the processes that it has started.
//
// It does not decide whether a command may run. Its caller does.
package fetch
