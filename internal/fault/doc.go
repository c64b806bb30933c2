// Package fault holds the error with which the server refuses a request, and the rule that
// turns any other error into one.
//
// An Error has a stable code of api/v1, and says what was wrong, where, and what to do. It has
// no HTTP status: package httpapi chooses that from the code. An error that Of does not know is
// reported as internal, without its text, which may name files or quote data.
package fault
