// Package texts prepares what a client must sign to store a text (PrepareText), to state what a model
// found in it (Extract), or to forget something (PrepareForget).
//
// It writes nothing, holds no key and calls no model. The invariants of package query apply.
package texts
