package index

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// The claims of a named text are listed a second time in spaceText, under the hash of the name. Only
// reads use that list, so a node that keeps it applies the log exactly as one of version 0.3 does.

// textKey is nil for a claim that belongs to no named text.
func textKey(s *storedClaim) []byte {
	if named := s.claim.NamedSource(); named != s.claim.SourceHash {
		return key(spaceText, named[:], new(s.order())[:])
	}
	return nil
}

// listTexts makes the list anew if an earlier version may have written to the index since it was made.
func (d *DB) listTexts() error {
	noted, err := d.get(d.db, keyTextsListed)
	d.writer.listsTexts = bytes.Equal(noted, d.writer.head.textsNote())
	if d.writer.listsTexts || err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	stale, err := d.hasPrefix(d.db, []byte{spaceText})
	if stale {
		err = d.db.DeleteRange([]byte{spaceText}, []byte{spaceText + 1}, pebble.NoSync)
	}
	read := 0
	list := func(at seq) (bool, error) {
		s, err := d.load(d.db, at)
		read++
		if err == nil && textKey(s) != nil {
			err = d.db.Set(textKey(s), nil, pebble.NoSync)
		}
		return false, err
	}
	err = errors.Join(err,
		d.walkGroups(d.db, namePrefix(spacePredicate, assertion.PassagePredicate), orderLen, func(k, _ []byte) (bool, error) { return list(orderKey(k[len(k)-orderLen:]).seq()) }),
		d.walkGroups(d.db, []byte{spaceDerived}, seqLen, func(k, _ []byte) (bool, error) { return list(seq(k[len(k)-seqLen:])) }))
	d.writer.listsTexts = read > 0
	if err == nil && read > 0 {
		err = d.db.Set(keyTextsListed, d.writer.head.textsNote(), pebble.NoSync)
	}
	if err != nil {
		return fmt.Errorf("list the texts under their names: %w", d.checkCorruption(err))
	}
	return nil
}

// textsNote is what keyTextsListed has while the list is complete. An earlier version leaves it behind, as
// it does the supportNote. From SliceFormat on, none opens the index.
func (h *head) textsNote() []byte {
	if h.format >= SliceFormat {
		return []byte{1}
	}
	return h.supportNote()
}

// noteTexts records that the list of texts is complete, so that the next start need not read every passage.
func (b *Batch) noteTexts() error {
	if !b.db.writer.listsTexts || b.db.writer.head.format >= SliceFormat {
		return nil
	}
	return b.writeOnly.Set(keyTextsListed, b.head.textsNote(), nil)
}

// TextName returns the name that a hash was made from, if a text has that name and is not withdrawn.
// It ignores whether the name is retracted.
func (v *View) TextName(source assertion.Hash) (name string, err error) {
	prefix := key(spaceText, source[:])
	if v.certainlyLacks(prefix) {
		return "", nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, orderLen, func(k, _ []byte) (bool, error) {
		c, err := v.peek(orderKey(k[len(k)-orderLen:]).seq())
		if err == nil && c != nil && c.Visible() {
			name, err = c.TextName(), errStop
		}
		return false, err
	})
	return name, err
}

// TextNames returns up to limit hashes that have a TextName, in their order, beginning after one.
func (v *View) TextNames(after *assertion.Hash, limit int) (hashes []assertion.Hash, err error) {
	rest := assertion.HashPrefix{Last: assertion.Hash(bytes.Repeat([]byte{0xff}, len(assertion.Hash{})))}
	if after != nil {
		rest.First = *after
	}
	err = v.walkHashes([]byte{spaceText}, rest, func(h assertion.Hash) (bool, error) {
		name, err := v.TextName(h)
		if name != "" && (after == nil || h != *after) {
			hashes = append(hashes, h)
		}
		return len(hashes) < limit, err
	})
	return hashes, err
}

// hasRetractedText reports whether a text whose name is retracted has a claim on a question. The sums
// know a text only by its own source.
func (v *View) hasRetractedText(subject, predicate string) (found bool, err error) {
	prefix := lookup(aboutRetracted)
	if v.certainlyLacks(prefix) || v.certainlyLacks([]byte{spaceText}) {
		return false, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, 0, func(k, _ []byte) (bool, error) {
		both, err := v.inBoth(key(spaceText, k[len(prefix):]), key(spaceQuestion, question(subject, predicate)), 1)
		found = len(both) > 0
		if found {
			err = errStop
		}
		return false, err
	})
	return found, err
}

// sourceRetracted reports whether the source of a claim is retracted, or the name of its text.
func (v *View) sourceRetracted(c *assertion.Claim) (retracted bool, err error) {
	if retracted, err = v.isRetracted(c.SourceHash); retracted || err != nil || v.db.used.lacks(aboutStatus) {
		return retracted, err
	}
	if named := c.NamedSource(); named != c.SourceHash {
		return v.isRetracted(named)
	}
	return false, nil
}
