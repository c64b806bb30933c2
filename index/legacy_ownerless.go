package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Claims by keys that nobody owns (assertion.AgentID.Ownerless) are in the log of
// clusters that took them in before they were refused, or that still have a node
// which does. They are stored as every node has stored them, and are read, but
// nobody speaks through them: addVoice leaves them out of the aggregates.
//
// An earlier version of stemedb did not. silence takes out what it has counted,
// as the index is opened, so that reads need not look for it. From then on every
// commit notes under keySilent that it has left them out: if the last one did not,
// an earlier version wrote to the index meanwhile. An index without such claims has
// no note.

// silenceBatch is how many claims are silenced in one batch.
const silenceBatch = 1000

// silence takes the voices of keys that nobody owns out of the aggregates.
func (d *DB) silence() error {
	found, err := d.ownerless()
	if err != nil || len(found) == 0 {
		return err
	}
	noted, err := d.get(d.db, keySilent)
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return err
	}
	if !bytes.Equal(noted, d.writer.head.silentNote()) {
		claims := 0
		for _, agent := range found {
			n, err := d.silenceAgent(agent)
			if err != nil {
				return fmt.Errorf("take the voices of the key %s, which nobody owns, out of the aggregates: %w", agent, err)
			}
			claims += n
		}
		d.options.Logger.Warn("claims by keys that nobody owns are no voices any more; they stay readable", "claims", claims)
	}
	d.writer.head.silent = true
	return d.db.Set(keySilent, d.writer.head.silentNote(), pebble.NoSync)
}

// ownerless are the keys that nobody owns and that claims are signed with.
func (d *DB) ownerless() (found []assertion.AgentID, err error) {
	it, err := d.db.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceAgent}, UpperBound: []byte{spaceAgent + 1}})
	if err != nil {
		return nil, d.explain(err)
	}
	for _, agent := range assertion.OwnerlessAgents() {
		if prefix := key(spaceAgent, agent[:]); it.SeekGE(prefix) && bytes.HasPrefix(it.Key(), prefix) {
			found = append(found, agent)
		}
	}
	return found, d.explain(errors.Join(it.Error(), it.Close()))
}

// silenceAgent takes an agent's voices out of the aggregates and returns how many
// claims it has signed. The oldest goes first: what is left of a bucket then begins
// with a member that is still there, and not with those that are gone.
func (d *DB) silenceAgent(agent assertion.AgentID) (claims int, err error) {
	prefix := key(spaceAgent, agent[:])
	it, err := d.db.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return 0, d.explain(err)
	}
	defer func() { err = errors.Join(err, d.explain(errors.Join(it.Error(), it.Close()))) }()
	for more := it.Last(); more; {
		b, err := d.NewBatch()
		if err != nil {
			return claims, err
		}
		for n := 0; more && n < silenceBatch && err == nil; n++ {
			err = b.legacy.(*legacyBatch).silence(it.Key(), agent)
			more = it.Prev()
			claims++
		}
		if err == nil {
			err = b.Commit()
		}
		if err := errors.Join(err, b.Close()); err != nil {
			return claims, err
		}
	}
	return claims, nil
}

// silence takes a voice out of the aggregates, given the key by which one of its
// claims is found.
func (b *legacyBatch) silence(claim []byte, agent assertion.AgentID) error {
	o, err := orderAtEnd(claim)
	if err != nil {
		return b.db.explain(err)
	}
	s, err := b.load(o.seq())
	if err != nil {
		return err
	}
	v := voiceOf(&s.claim, agent)
	if err := b.recall.Delete(v.key(spaceVoice, o[:]...), nil); err != nil {
		return err
	}
	was, found, err := b.current(&v)
	if err != nil || !found {
		return err
	}
	if err := b.leaveBucket(&v, &was); err != nil {
		return err
	}
	return b.recall.Delete(v.key(spaceCurrent), nil)
}

// silentNote is what keySilent has while the aggregates are without keys that
// nobody owns: the entry that was applied last.
func (h *head) silentNote() []byte { return binary.BigEndian.AppendUint64(nil, h.applied.Index) }
