// Package extracted names and reads what the source_metadata of a claim say about how it was drawn from a
// text: who has said it, whether the assistant has witnessed it, whether it lasts, and whether it asks to forget.
//
// Stored data depends on these names.
//
// It must never decide what follows from them, and it imports nothing of the server, because lenses use it.
package extracted
