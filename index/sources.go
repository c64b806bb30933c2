package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
)

// judgeSource is Exists if the newest description says the same and belongs to the same key.
func (b *Batch) judgeSource(e *assertion.Source, authority string) (cluster.Outcome, error) {
	newest, _, err := b.newest(lookup(aboutSource, e.Hash[:]))
	if held, ok := newest.Entry.(*assertion.Source); ok && *held == *e && newest.Authority == authority {
		return cluster.Exists, err
	}
	return cluster.Created, err
}

// judgeStatus refuses a status for a source that is neither registered nor cited by a claim. Reinstating a source
// that was never retracted changes nothing.
func (b *Batch) judgeStatus(e *assertion.SourceStatus, record []byte) (cluster.Outcome, error) {
	prefix := lookup(aboutStatus, e.Source[:])
	_, found, err := b.newest(prefix)
	switch {
	case err != nil:
		return 0, err
	case found:
		return b.existsIfNewest(prefix, e.Kind(), record)
	case !e.Retracted:
		return cluster.Exists, nil
	}
	if _, cited := b.sources[e.Source]; cited {
		return cluster.Created, nil
	}
	for _, prefix := range [][]byte{lookup(aboutSource, e.Source[:]), key(spaceSource, e.Source[:]), lookup(aboutCited, e.Source[:])} {
		if found, err := b.db.hasPrefix(b.readable, prefix); err != nil || found {
			return cluster.Created, err
		}
	}
	return cluster.TargetNotFound, nil
}

// Source returns what is known of a source to a reader of all subjects; both fields are empty if that is
// nothing.
func (v *View) Source(h assertion.Hash) (assertion.SourceRecord, error) {
	if p := v.pass; p != nil && p.known == v.known {
		return p.sources.get(h, func() (assertion.SourceRecord, error) { return v.readSource(h) })
	}
	return v.readSource(h)
}

func (v *View) readSource(h assertion.Hash) (out assertion.SourceRecord, err error) {
	if out.Statuses, err = allEntries[*assertion.SourceStatus](v, lookup(aboutStatus, h[:])); err != nil {
		return out, err
	}
	out.Source, err = scope.Common(v, &v.db.firstClaims, h)
	return out, err
}

// pinOwners records who has cited sources first. The first record on a source stays.
func (b *Batch) pinOwners(owners []assertion.SourceOwner) error {
	for _, owner := range owners {
		k, marks := lookup(aboutOwner, owner.Source[:]), []byte{}
		for _, mark := range owner.Marks {
			marks = append(marks, mark[:]...)
		}
		_, err := b.db.get(b.readable, k)
		if errors.Is(err, pebble.ErrNotFound) {
			err = b.setLookup(k, marks)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// PinnedOwner returns what an erasure has recorded of who cited a source first, or nil.
func (v *View) PinnedOwner(source assertion.Hash) (*assertion.SourceOwner, error) {
	if v.db.used.lacks(aboutOwner) {
		return nil, nil
	}
	marks, err := v.db.get(v.snapshot, lookup(aboutOwner, source[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	owner := &assertion.SourceOwner{Source: source}
	for mark := range slices.Chunk(marks, len(source)) {
		owner.Marks = append(owner.Marks, assertion.Hash(mark))
	}
	return owner, err
}

// Descriptions visits those of a source, the newest first, until visit returns false.
func (v *View) Descriptions(source assertion.Hash, visit func(assertion.Recorded[*assertion.Source]) (more bool, err error)) error {
	prefix := lookup(aboutSource, source[:])
	if v.certainlyLacks(prefix) {
		return nil
	}
	return walkBackwards(v, prefix, nil, visit)
}

// CitedBy reports whether a claim on a source was stored up to a position. It may read a key for
// each claim on the source that was stored later.
func (v *View) CitedBy(source assertion.Hash, until assertion.Position) (cited bool, err error) {
	err = v.eachOnSource(source, func(s seq) bool {
		cited = cited || s.position().Compare(until) <= 0
		return !cited
	})
	return cited, err
}

// eachOnSource visits the claims on a source, and then those of the texts with its name. visit ends
// either list by returning false.
func (v *View) eachOnSource(source assertion.Hash, visit func(seq) bool) (err error) {
	for _, prefix := range [][]byte{key(spaceSource, source[:]), key(spaceText, source[:])} {
		if err == nil && !v.certainlyLacks(prefix) {
			err = v.db.walkGroups(v.snapshot, prefix, orderLen, func(k, _ []byte) (bool, error) {
				if !visit(orderKey(k[len(k)-orderLen:]).seq()) {
					return false, errStop
				}
				return false, nil
			})
		}
	}
	return err
}

// FirstOnSource returns the claim that was stored first of those on a source, or nil. It reads a key
// for each of them.
func (v *View) FirstOnSource(source assertion.Hash) (*assertion.Claim, error) {
	var first *seq
	err := v.eachOnSource(source, func(s seq) bool {
		if first == nil || bytes.Compare(s[:], first[:]) < 0 {
			first = new(s)
		}
		return true
	})
	if first == nil || err != nil {
		return nil, err
	}
	return v.peek(*first)
}

// HasRetractedSources reports whether any source is retracted now, whatever time the view is of.
func (v *View) HasRetractedSources() (bool, error) { return v.has(lookup(aboutRetracted)) }

// Sources returns up to limit hashes of registered sources in their order,
// beginning after one.
func (v *View) Sources(after *assertion.Hash, limit int) (hashes []assertion.Hash, err error) {
	prefix := lookup(aboutSource)
	start := prefix
	if after != nil {
		start = lookup(aboutSource, after[:])
	}
	err = v.db.walkGroupsFrom(v.snapshot, prefix, start, seqLen, func(k, _ []byte) (bool, error) {
		h := assertion.Hash(k[len(prefix) : len(k)-seqLen])
		if after != nil && bytes.Compare(h[:], after[:]) <= 0 {
			return true, nil
		}
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		_, known, err := entryOf[*assertion.Source](v, s)
		if err != nil {
			return false, err
		}
		if known {
			if len(hashes) == limit {
				return false, errStop
			}
			hashes = append(hashes, h)
		}
		return true, nil // the first description decides: later ones were known later
	})
	return hashes, err
}
