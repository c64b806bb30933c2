package index

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// signOut merges ended sessions into those of their identity. Unlike other entries it leaves
// no history, so the space that sign-outs take is bounded, and feeds and exports omit them.
func (b *Batch) signOut(e *assertion.SignOut, at uint64) (cluster.Outcome, error) {
	held, before, err := b.db.signOutOf(b.readable, e.Identity)
	if err != nil {
		return 0, err
	}
	after, err := held.Merge(e, at).MarshalBinary()
	if err != nil || bytes.Equal(before, after) {
		return cluster.Exists, err
	}
	if before != nil {
		b.head.digest.Remove(b.db.writer.entryDigests.entry(assertion.KindSignOut, before, ""))
	}
	b.head.digest.Add(b.db.writer.entryDigests.entry(assertion.KindSignOut, after, ""))
	return cluster.Created, b.readable.Set(key(spaceSignOut, []byte(e.Identity)), after, nil)
}

// SignedOut reports whether a session of an identity has been ended by signing out.
func (v *View) SignedOut(identity string, session assertion.SessionRef) (bool, error) {
	held, _, err := v.db.signOutOf(v.snapshot, identity)
	return err == nil && held.Ends(session), err
}

// SignedOutThrough returns the expiry up to which all sessions of an identity have ended, or 0.
func (v *View) SignedOutThrough(identity string) (uint64, error) {
	held, _, err := v.db.signOutOf(v.snapshot, identity)
	if err != nil {
		return 0, err
	}
	return held.Through, nil
}

// signOutOf reads the ended sessions of an identity. The record is nil if there are none.
func (d *DB) signOutOf(r pebble.Reader, identity string) (_ *assertion.SignOut, record []byte, err error) {
	held := new(assertion.SignOut)
	record, err = d.get(r, key(spaceSignOut, []byte(identity)))
	if errors.Is(err, pebble.ErrNotFound) {
		return held, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	if err := held.UnmarshalBinary(record); err != nil {
		return nil, nil, d.checkCorruption(fmt.Errorf("%w: the sign-outs of %s: %w", ErrCorrupt, identity, err))
	}
	return held, record, nil
}
