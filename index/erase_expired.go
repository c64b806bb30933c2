package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

// keyUnlisted is there once an erasure has described expired claims, so that no other index reads its erasures to open.
var keyUnlisted = []byte{spaceMeta, 'U'}

// noteUnlisted follows the erasures of claims that had expired.
func (b *Batch) noteUnlisted(e *assertion.Erasure) error {
	b.head.unlisted = b.head.unlisted.With(e)
	if e.Expired == nil {
		return nil
	}

	b.db.erased.used.Store(true)
	return b.writeOnly.Set(keyUnlisted, nil, nil)
}

// readUnlisted returns what noteUnlisted has made of all erasures.
func (d *DB) readUnlisted(r pebble.Reader) (unlisted *erasure.Unlisted, _ error) {
	_, err := d.get(r, keyUnlisted)
	if errors.Is(err, pebble.ErrNotFound) {
		return unlisted, nil
	}
	if err != nil {
		return nil, err
	}

	d.erased.used.Store(true)

	var positions []seq
	err = d.walkGroups(r, lookup(aboutErasure), seqLen, func(k, _ []byte) (bool, error) {
		at, err := seqAtEnd(k)
		positions = append(positions, at)
		return false, err
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(positions, func(a, b seq) int { return a.position().Compare(b.position()) })

	var parts []*assertion.Erasure
	for _, at := range positions {
		stored, err := d.entryAt(r, at)
		if err != nil {
			return nil, err
		}
		if part, ok := stored.Entry.(*assertion.Erasure); ok && (part.Expired != nil || len(part.Lifts) > 0) {
			parts = append(parts, part)
		}
	}
	return unlisted.With(parts...), nil
}
