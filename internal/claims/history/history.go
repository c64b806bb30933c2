// Package history identifies the histories that are copied from one cluster to another: the decisions
// on one question, and the changes to one alias.
//
// A client and a node compare two histories by their digests. The digest of a history covers all its
// records and their order, but nothing that differs between clusters, such as log positions or API keys.
// It is part of the HTTP API, and docs/reference/http-api.md defines it.
//
// It also says when a decision is the same as another, for a copy as for a retry (decisions.go).
package history

import (
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// Key identifies a history. Names are taken literally, so a question has a history under each of its names.
type Key struct {
	kind          assertion.Kind
	first, second string
	// predicate is that of an alias which holds for only one.
	predicate string
}

// KeyOf returns the history that an entry belongs to, if it is a decision or an alias.
func KeyOf(e assertion.Entry) (key Key, ok bool) {
	switch e := e.(type) {
	case *assertion.Settlement:
		return Key{kind: e.Kind(), first: e.Subject, second: e.Predicate}, true
	case *assertion.Alias:
		return Key{kind: e.Kind(), first: e.Name, second: e.Canonical, predicate: e.Predicate}, true
	}
	return Key{}, false
}

// Extend returns the digest that a history has after an entry is added to it. An empty history has the zero hash.
func Extend(digest assertion.Hash, e assertion.Entry) (assertion.Hash, error) {
	hash, err := assertion.EntryHash(e)
	if err != nil {
		return assertion.Hash{}, fmt.Errorf("encode a %s: %w", e.Kind(), err)
	}
	return ExtendByHash(digest, hash), nil
}

// ExtendByHash is Extend for an entry of which only assertion.EntryHash is known, as after an erasure.
func ExtendByHash(digest, entry assertion.Hash) assertion.Hash {
	return blake3.Sum256(append(digest[:], entry[:]...))
}
