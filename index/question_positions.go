package index

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// These reads translate between names and positions in the log, for a cache that must hold no names.
// They go by what is stored, whatever time the view is of.

// WalkQuestion visits positions that belong to one pair of names, some of them twice. The first is that
// of its first claim, even if that was erased since. Then come its decisions, and then its visible
// claims, perhaps with hidden ones. Once visit returns false for a claim, older ones may be left out,
// and the walk is not complete.
func (v *View) WalkQuestion(subject, predicate string, visit func(assertion.Position) bool) (complete bool, err error) {
	q := question(subject, predicate)
	t := questionState{inline: true}
	raw, err := v.stateOf(questionStateKey(q))
	if err == nil {
		t, err = decodeQuestionState(raw)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		visit(t.id.position())
	} else if !errors.Is(err, pebble.ErrNotFound) {
		return false, err
	}
	err = v.walkSequences(lookup(aboutSettlement, q), func(at assertion.Position) bool {
		visit(at)
		return true
	})
	if err != nil {
		return false, err
	}
	if t.inline && t.qualified == 0 && v.known == nil && !v.recounting() {
		for e := range t.inlineList.entries {
			visit(e.seq().position())
		}
		return true, nil
	}
	if v.hasReadAhead(q) {
		listed, _ := v.pass.ahead.find(q)
		stops := func(c aheadClaim) bool { return !visit(c.order.seq().position()) }
		return !slices.ContainsFunc(v.pass.ahead.claims[listed.from:listed.to], stops), nil
	}
	complete = true
	err = v.db.walkGroups(v.snapshot, key(spaceQuestion, q), orderLen, func(k, _ []byte) (bool, error) {
		complete = visit(orderKey(k[len(k)-orderLen:]).seq().position())
		if !complete {
			return false, errStop
		}
		return false, nil
	})
	return complete, err
}

// WalkSubject visits the first position of WalkQuestion for each predicate of a subject, and then the
// positions of its decisions, until visit returns false.
func (v *View) WalkSubject(subject string, visit func(assertion.Position) bool) (err error) {
	var c *cursor
	if v.pass != nil {
		c = &v.pass.states
	} else {
		c = new(cursor)
		defer func() { err = errors.Join(err, v.db.checkCorruption(c.close())) }()
	}
	prefix := questionStateKey(append([]byte(subject), 0))
	for ok := c.seek(v, prefix, 2, nearKeys); ok && bytes.HasPrefix(c.Key(), prefix); ok = c.next() {
		t, err := decodeQuestionState(c.Value())
		if err != nil || !visit(t.id.position()) {
			return v.db.checkCorruption(err)
		}
	}
	if c.err != nil {
		return v.db.checkCorruption(c.err)
	}
	return v.walkSequences(lookup(aboutSettlement, []byte(subject), zero), visit)
}

// walkSequences visits the positions that end the lookups below a prefix, until visit returns false.
func (v *View) walkSequences(prefix []byte, visit func(assertion.Position) bool) error {
	if v.certainlyLacks(prefix) {
		return nil
	}
	return v.db.walkGroups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		if !visit(seq(k[len(k)-seqLen:]).position()) {
			return false, errStop
		}
		return false, nil
	})
}

// EntryAt returns the claim or other entry at a position. If that was erased, it returns its tombstone,
// or nil if it has left none.
func (v *View) EntryAt(p assertion.Position) (assertion.Entry, error) {
	s := newSeq(p)
	raw, err := v.db.get(v.snapshot, claimKey(s))
	if err == nil {
		stored, err := decodeStored(s, raw)
		if err != nil {
			return nil, v.db.checkCorruption(err)
		}
		return &stored.claim.Assertion, nil
	}
	if errors.Is(err, pebble.ErrNotFound) {
		raw, err = v.db.get(v.snapshot, key(spaceEntry, s[:]))
	}
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the record at position %d.%d: %w", p.Index, p.Offset, err)
	}
	e, err := decodeEntry(s, raw)
	return e.Entry, v.db.checkCorruption(err)
}

// ErasedAt returns the position that an erased claim had. It reports false if the claim has no tombstone.
func (v *View) ErasedAt(claim assertion.Hash) (first assertion.Position, found bool, err error) {
	err = v.walkSequences(lookup(aboutTombstone, claim[:]), func(at assertion.Position) bool {
		if !found || at.Compare(first) < 0 { // the others are those of its cosignatures
			first, found = at, true
		}
		return true
	})
	return first, found, err
}

// SubjectCursor returns the cursor with which Subjects continues after a subject.
func (*View) SubjectCursor(subject string) string {
	return base64.RawURLEncoding.EncodeToString([]byte(subject))
}
