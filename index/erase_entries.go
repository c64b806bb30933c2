package index

import (
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

type recordedEntry = assertion.Recorded[assertion.Entry]

// storedEntry reads an entry as it is stored: unlike entryAt it returns a tombstone, not
// its stand-in. The error is pebble.ErrNotFound if there is none.
func (b *Batch) storedEntry(s seq) (recordedEntry, error) {
	raw, err := b.db.get(b.readable, key(spaceEntry, s[:]))
	if err != nil {
		return recordedEntry{}, err
	}
	e, err := decodeEntry(s, raw)
	return e, b.db.checkCorruption(err)
}

// inEffect is an entry, or the stand-in of a tombstone that has one.
func inEffect(e assertion.Entry) assertion.Entry {
	if t, ok := e.(*assertion.Tombstone); ok {
		if standIn := t.StandIn(); standIn != nil {
			return standIn
		}
	}
	return e
}

// insert writes an entry at an earlier commit.
func (b *Batch) insert(e assertion.Entry, c assertion.Commit, authority string) error {
	record, err := e.MarshalBinary()
	if err != nil {
		return err
	}
	return b.append(e, record, newSeq(c.Position), c.At, authority)
}

// deleteEntry undoes append, except that the leaf stays.
func (b *Batch) deleteEntry(e recordedEntry) error {
	record, err := e.Entry.MarshalBinary()
	if err != nil {
		return err
	}
	if e.Entry.Kind() == assertion.KindAPIKey {
		b.changesAPIKeys = true
	}
	if inDigest(e.Entry.Kind()) {
		b.head.digest.Remove(b.db.writer.entryDigests.entry(e.Entry.Kind(), record, e.Authority))
	}
	err = b.keepErasedEntry(proof.Record{Commit: e.Commit, Kind: e.Entry.Kind(), Authority: e.Authority, Bytes: record}, e.Entry)
	s := newSeq(e.Commit.Position)
	for _, k := range append(lookups(e.Entry, s), key(spaceEntry, s[:])) {
		err = errors.Join(err, b.readable.Delete(k, nil))
	}
	return err
}

// eraseAbout erases the votes, supersessions and reviews of a claim.
func (b *Batch) eraseAbout(claim assertion.Hash) error {
	changes, err := b.keysBelow(lookup(aboutVisibility, claim[:]))
	for _, k := range changes {
		err = errors.Join(err, b.readable.Delete(k, nil))
	}
	if err != nil {
		return err
	}
	for _, about := range []byte{aboutVote, aboutSupersession, aboutReview} {
		keys, err := b.keysBelow(lookup(about, claim[:]))
		if err != nil {
			return err
		}
		for _, k := range keys {
			s := seq(k[len(k)-seqLen:])
			if about == aboutVote {
				s = orderKey(k[len(k)-orderLen:]).seq()
			}
			e, err := b.storedEntry(s)
			if err != nil {
				return err
			}
			err = b.deleteEntry(e)
			if t := assertion.TombstoneOf(inEffect(e.Entry)); t != nil {
				t.Supersedes, t.Type = nil, 0 // nothing is left to supersede
				err = errors.Join(err, b.insert(t, e.Commit, e.Authority), b.markErased(t.Hash))
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// redact erases an entry other than a claim, or some of its texts. c is the erasure's commit.
func (b *Batch) redact(r assertion.Redaction, c assertion.Commit) error {
	e, err := b.storedEntry(newSeq(r.Position))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil || e.Entry.Kind() == assertion.KindCosignature { // those go with their claim
		return err
	}
	if hash, err := assertion.EntryHash(e.Entry); err != nil || hash != r.Hash {
		return err
	}
	if err := b.deleteEntry(e); err != nil {
		return err
	}
	if r.Fields == assertion.OnlyAuthority {
		return b.insert(e.Entry, e.Commit, assertion.ErasedText)
	}
	if t := assertion.TombstoneOf(e.Entry); t != nil {
		return b.insert(t, e.Commit, e.Authority)
	}
	if r.Fields != 0 {
		assertion.Redact(e.Entry, r.Fields)
		if err := b.insert(e.Entry, e.Commit, e.Authority); err != nil {
			return err
		}
	}
	switch e.Entry.(type) {
	case *assertion.Label, *assertion.Computed: // the leader computes trust again
		s := newSeq(c.Position)
		return b.writeOnly.Set(keyTrust, s[:], nil)
	}
	return nil
}

// existsIfPresent returns Exists if a stored entry has the same first lookup key, whatever its record.
func (b *Batch) existsIfPresent(e assertion.Entry) (cluster.Outcome, error) {
	k := lookups(e, seq{})[0]
	if found, err := b.db.hasPrefix(b.readable, k[:len(k)-seqLen]); err != nil || found {
		return cluster.Exists, err
	}
	return cluster.Created, nil
}

// judgeTombstone checks a tombstone from an export or a backup. Importing only adds:
// where the entry itself is stored, it stays.
func (b *Batch) judgeTombstone(t *assertion.Tombstone) (cluster.Outcome, error) {
	if outcome, err := b.requireClaim(t.Hash); err != nil || outcome == cluster.Created {
		return cluster.Exists, err
	}
	return b.judgeSigned(t.Hash, func() (cluster.Outcome, error) {
		outcome, err := b.existsIfPresent(t)
		if s, ok := t.StandIn().(*assertion.Supersession); ok && err == nil && outcome == cluster.Created {
			return b.requireClaim(s.Superseded)
		}
		return outcome, err
	})
}

// CountHeld counts the records that the view has among those that erasures name.
func (v *View) CountHeld(claims []assertion.Hash, redactions []assertion.Redaction) (int, error) {
	held := map[assertion.Hash]bool{}
	for _, h := range claims {
		_, err := v.db.get(v.snapshot, hashKey(h))
		if err == nil {
			held[h] = true
		} else if !errors.Is(err, pebble.ErrNotFound) {
			return 0, err
		}
	}

	for _, r := range redactions {
		e, err := v.EntryAt(r.Position)
		if err != nil {
			return 0, err
		}
		if e == nil {
			continue
		}

		hash, err := assertion.EntryHash(e)
		if err != nil {
			return 0, err
		}
		if hash == r.Hash {
			held[hash] = true
		}
	}
	return len(held), nil
}
