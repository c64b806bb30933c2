package index

import (
	"encoding/binary"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// maxKeyChanges bounds the history of keys, which is held in memory. An administrator's changes are
// taken beyond it.
const maxKeyChanges = 50_000

// maxKeyChangesOfOne is how many of those one API key or person may send, from assertion.TeamFormat on.
const maxKeyChangesOfOne = 1000

// view shows what the batch has written to the readable batch, and needs no closing.
func (b *Batch) view() (*View, error) {
	return &View{db: b.db, snapshot: b.readable, head: b.head, asStored: true}, b.observeReadable()
}

// newestInEffect returns the newest entry below a prefix that is not void, or nil.
func (b *Batch) newestInEffect(prefix []byte) (assertion.Entry, error) {
	v, err := b.view()
	if err != nil {
		return nil, err
	}
	e, found, err := v.latest(prefix)
	if !found {
		return nil, err
	}
	return e.Entry, err
}

// revoked reports whether a signer of an entry may no longer write.
func (b *Batch) revoked(e assertion.Entry) bool {
	return b.head.keys != nil && slices.ContainsFunc(assertion.Signers(inEffect(e)), b.head.keys.Revoked)
}

// judgeKeyChange determines what becomes of a succession or revocation. A signed succession can only add a key to
// the end of the signer's line of keys, and only a key that is in no earlier succession. An unsigned change needs
// an administrator.
func (b *Batch) judgeKeyChange(e assertion.Entry) cluster.Outcome {
	keys := b.head.keys
	switch {
	case keys.Holds(e):
		return cluster.Exists
	case len(assertion.Signers(e)) == 0:
		return cluster.NotOwner
	case len(keys.Changes()) >= maxKeyChanges:
		return cluster.KeyHistoryFull
	}
	if s, ok := e.(*assertion.Succession); ok {
		if _, taken := keys.Successions(s.AgentID); taken.Entry != nil || !keys.Alone(s.Successor) {
			return cluster.Succeeded
		}
	}
	return cluster.Created
}

// chargeKeyChange counts a succession or revocation to the allowance of its sender, or refuses it.
func (b *Batch) chargeKeyChange(sender assertion.Holder) (cluster.Outcome, error) {
	k := lookup(aboutKeyChanger, sender.Actor[:])
	sent, err := uint64(0), error(nil)
	if found, unread := b.db.hasPrefix(b.readable, k); unread != nil {
		return 0, unread
	} else if found {
		sent, err = b.db.readCount(b.readable, k)
	}
	if err != nil || sent >= maxKeyChangesOfOne {
		return cluster.KeyHistoryFull, err
	}
	return cluster.Created, b.readable.Set(k, binary.BigEndian.AppendUint64(nil, sent+1), nil)
}

// applyKeyChange puts a succession or revocation into effect.
func (b *Batch) applyKeyChange(change recordedEntry) error {
	at, after := newSeq(change.Commit.Position), b.head.keys.With(change)
	var err error
	if b.head.format >= SliceFormat {
		b.head.keys = after
		b.head.work.uncounted++
		err = b.beginJob(at)
	} else {
		err = b.recountAtOnce(after)
	}
	return errors.Join(err, b.writeOnly.Set(keyLastKeyChange, at[:], nil), b.outdateTrust(at))
}

// recountAtOnce goes over to another history of keys as version 0.3 does, however many claims that bears on.
func (b *Batch) recountAtOnce(after *assertion.KeyHistory) error {
	v, err := b.view()
	if err != nil {
		return err
	}
	wasVisible, sources := map[seq]bool{}, map[assertion.Hash]bool{}
	found := keyChangeChunk{KeyChangeWalk: NewKeyChangeWalk(b.head.keys, after), view: v, left: math.MaxInt,
		claim: func(s *storedClaim) error {
			s.claim.JudgeBy(b.head.keys)
			wasVisible[s.seq] = s.claim.Visible()
			return nil
		},
		entry: func(e recordedEntry) error {
			if step, ok := e.Entry.(*assertion.ImportStep); ok {
				sources[step.Source] = true
			}
			return nil
		}}
	signed, err := b.newlySigned()
	if err == nil {
		_, err = found.walk(signed...)
	}
	if err != nil {
		return err
	}
	// All leave the sums before any returns, since nothing tells which of them follow the new history.
	claims := slices.SortedFunc(maps.Keys(wasVisible), func(a, b seq) int { return a.position().Compare(b.position()) })
	if err := b.eachClaim(claims, b.uncountVoices); err != nil {
		return err
	}
	b.head.keys = after
	var affected []seq
	err = b.eachClaim(claims, func(s *storedClaim) error {
		err := b.recountVoices(v, s)
		if wasVisible[s.seq] != s.claim.Visible() {
			affected = append(affected, s.seq)
		}
		return err
	})
	if err == nil {
		err = b.eachClaim(affected, b.updateCopies)
	}
	for source := range sources {
		if err == nil {
			_, err = b.recomputeActiveEditions(source)
		}
	}
	return err
}

// newlySigned returns the claims that were signed in this batch, whose keys are in the write-only batch.
func (b *Batch) newlySigned() (claims []seq, err error) {
	for writes := b.writeOnly.Reader(); ; {
		kind, k, _, ok, err := writes.Next()
		if !ok {
			return claims, err
		}
		if kind == pebble.InternalKeyKindSet && k[0] == spaceAgent {
			claims = append(claims, orderKey(k[len(k)-orderLen:]).seq())
		}
	}
}

func (b *Batch) eachClaim(claims []seq, visit func(*storedClaim) error) error {
	for _, at := range claims {
		s, err := b.load(at)
		if err == nil {
			err = visit(s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// outdateTrust has the leader compute the trust in agents again, if there is anything that it rests on.
func (b *Batch) outdateTrust(at seq) error {
	for _, about := range []byte{aboutLabel, aboutEndorsement, aboutSeeds} {
		if found, err := b.db.hasPrefix(b.readable, lookup(about)); err != nil || found {
			return errors.Join(err, b.writeOnly.Set(keyTrust, at[:], nil))
		}
	}
	return nil
}
