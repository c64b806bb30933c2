package cluster

import (
	"io"

	"github.com/stemedb/stemedb/assertion"
)

// Span is the part of the log in which an import took effect.
type Span struct {
	// First is the commit of its first record, and Last the one with which it was complete.
	First, Last assertion.Commit
	// Has reports whether an event in between is the import's own.
	Has func(*assertion.Event) bool
	// Before and After are views of the state without the import and with it. They are valid for as long
	// as the view that they came from, and the caller closes them.
	Before, After io.Closer
}
