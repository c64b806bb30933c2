package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Acts are entries like any other, except that the digest leaves them out: taking a backup or an
// export does not change the data that it is a copy of.

// keyAnnounced holds the term and the act of a change of the members that is about to be made.
var keyAnnounced = []byte{spaceMeta, 'c'}

// PutAct stores an act at a commit, unless the index has it already. It returns how many offsets of the log entry
// it has used.
func (b *Batch) PutAct(act *assertion.AuditEvent, c assertion.Commit) (positions int, err error) {
	record, err := act.MarshalBinary()
	if err != nil {
		return 0, err
	}
	if outcome, _, err := b.Put(act, record, c, assertion.Admission{}); err != nil || !outcome.Stored() {
		return 0, err
	}
	return 1, nil
}

// PutActAfter stores the act that came with an entry. The entry has just been stored, in some offsets from a
// commit on. Some writes are acts only if an administrator's key has overruled somebody, or if a source's text has
// replaced a description. That is known only now, and their acts are dropped if they were ordinary writes.
func (b *Batch) PutActAfter(act *assertion.AuditEvent, c assertion.Commit, offsets int) (positions int, err error) {
	administrative := true
	switch act.Topic {
	case assertion.ActOverruling:
		administrative, err = b.overruled(c.Position, offsets)
	case assertion.ActSource:
		administrative, err = b.replacesDescription(c.Position)
	}
	if err != nil || !administrative {
		return 0, err
	}
	c.Offset += uint16(offsets)
	return b.PutAct(act, c)
}

// overruled reports whether a record in some offsets needed an administrator's authority.
func (b *Batch) overruled(at assertion.Position, offsets int) (bool, error) {
	for range offsets {
		s := newSeq(at)
		if raw, err := b.db.get(b.readable, claimKey(s)); err == nil {
			if stored, err := decodeStored(s, raw); err != nil || stored.claim.Authority != "" {
				return err == nil, b.db.checkCorruption(err)
			}
		} else if !errors.Is(err, pebble.ErrNotFound) {
			return false, err
		} else if e, err := b.storedEntry(s); err != nil && !errors.Is(err, pebble.ErrNotFound) || e.Authority != "" {
			return err == nil, err
		}
		at.Offset++
	}
	return false, nil
}

// replacesDescription reports whether a write of a source counts as an administrative act. It does not if it is
// the first description of the source and holds its text.
func (b *Batch) replacesDescription(at assertion.Position) (bool, error) {
	s := newSeq(at)
	e, err := b.storedEntry(s)
	source, described := e.Entry.(*assertion.Source)
	if err != nil || !described || source.Content == "" {
		return err == nil, err
	}
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: lookup(aboutSource, source.Hash[:]), UpperBound: lookup(aboutSource, source.Hash[:], s[:])})
	if err != nil {
		return false, b.db.checkCorruption(err)
	}
	earlier := it.First()
	return earlier, b.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// Announce keeps the act of a change of the members until that change is applied. Raft's own
// entries have no room for it.
func (b *Batch) Announce(act *assertion.AuditEvent, term uint64) error {
	record, err := act.MarshalBinary()
	if err != nil {
		return err
	}
	return b.readable.Set(keyAnnounced, append(binary.BigEndian.AppendUint64(nil, term), record...), nil)
}

// PutAnnounced stores the act that was announced for the change of the members at a commit, if any.
func (b *Batch) PutAnnounced(c assertion.Commit, term uint64) error {
	act, err := b.announced(term)
	if err != nil || act == nil {
		return err
	}
	_, err = b.PutAct(act, c)
	return errors.Join(err, b.readable.Delete(keyAnnounced, nil))
}

// DropAnnounced forgets an announcement from before a term: its change was never made.
func (b *Batch) DropAnnounced(term uint64) error {
	_, err := b.announced(term)
	return err
}

// announced returns the act that was announced in a term, and deletes one of another term.
func (b *Batch) announced(term uint64) (act *assertion.AuditEvent, err error) {
	raw, err := b.db.get(b.readable, keyAnnounced)
	switch {
	case errors.Is(err, pebble.ErrNotFound):
		return act, nil
	case err != nil:
		return nil, err
	}
	act = new(assertion.AuditEvent)
	if len(raw) < 8 || act.UnmarshalBinary(raw[8:]) != nil {
		return nil, b.db.checkCorruption(fmt.Errorf("%w: the announced change of the members cannot be read", ErrCorrupt))
	}
	if binary.BigEndian.Uint64(raw) != term {
		return nil, b.readable.Delete(keyAnnounced, nil)
	}
	return act, nil
}

// Acts visits the acts before a position, newest first, until visit returns false. The zero
// position is no bound.
func (v *View) Acts(before assertion.Position, visit func(assertion.Recorded[*assertion.AuditEvent]) bool) error {
	if before == (assertion.Position{}) {
		before = assertion.EndOfLog()
	}
	return walkBackwards(v, lookup(aboutActs), &before, func(act assertion.Recorded[*assertion.AuditEvent]) (bool, error) { return visit(act), nil })
}

// ActsByID visits the acts whose ids have a prefix, in the order of those ids, until visit returns false.
func (v *View) ActsByID(prefix string, visit func(*assertion.AuditEvent) bool) error {
	return v.db.walkGroups(v.snapshot, lookup(aboutAct, []byte(prefix)), seqLen, func(key, _ []byte) (bool, error) {
		s, err := seqAtEnd(key)
		if err != nil {
			return false, err
		}

		act, known, err := entryOf[*assertion.AuditEvent](v, s)
		if known && !visit(act.Entry) {
			return false, errStop
		}
		return false, err
	})
}
