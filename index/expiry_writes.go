package index

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Package expiry explains which claims expire. An expired claim leaves nothing but its leaf: it needs no tombstone,
// because it cannot win if it is sent again. Where a retraction would let it win, it is not stored (WouldRevive).

// keyExpiry holds the expiry.State, once an administrator has set any.
var keyExpiry = []byte{spaceMeta, 'E'}

// readExpiry returns nil if expiry was never set.
func (d *DB) readExpiry(r pebble.Reader) (state *expiry.State, _ error) {
	raw, err := d.get(r, keyExpiry)
	if errors.Is(err, pebble.ErrNotFound) {
		return state, nil
	}
	if err != nil {
		return nil, err
	}

	state = new(expiry.State)
	if err := json.Unmarshal(raw, state); err != nil {
		return nil, d.checkCorruption(fmt.Errorf("%w: the state of expiry: %w", ErrCorrupt, err))
	}
	return state, nil
}

func (h *head) expiryState() expiry.State {
	if h.expiry == nil {
		return expiry.State{}
	}
	return *h.expiry
}

// Expiry is the state of expiry after this batch.
func (b *Batch) Expiry() expiry.State { return b.head.expiryState() }

func (b *Batch) saveExpiry(state expiry.State) error {
	raw, err := json.Marshal(state)
	if err != nil {
		return err
	}

	b.head.expiry = &state
	return b.writeOnly.Set(keyExpiry, raw, nil)
}

// setExpiry changes the setting. The outcome is Exists if that is to stop an expiry which is stopped already, or
// to amend a setting that has been replaced.
func (b *Batch) setExpiry(e *assertion.Expiry, c assertion.Commit) (cluster.Outcome, error) {
	if e.Thinned != nil {
		return b.importThinned(e.Thinned)
	}

	state := b.Expiry()
	if e.Amends != 0 && e.Amends != state.Setting.Index {
		return cluster.Exists, nil
	}
	endsWideHolds := b.head.format >= expiry.NarrowHoldsFormat && !state.IsNarrow(b.head.format)
	if e.Pause && !state.Runs() || !e.Pause && e.Seconds == 0 && state.Seconds == 0 && !endsWideHolds {
		return cluster.Exists, nil
	}

	return cluster.Created, b.beginOrSaveExpiry(state.With(e, c, b.head.format))
}

// beginOrSaveExpiry is saveExpiry for a state that may be the first.
func (b *Batch) beginOrSaveExpiry(state expiry.State) error {
	if b.head.expiry == nil {
		if err := b.markAllSuccessors(); err != nil {
			return err
		}
	}
	return b.saveExpiry(state)
}

// importThinned marks a question that another cluster has thinned. The mark has no time of a commit, because
// this cluster has known all that is left since the import.
func (b *Batch) importThinned(t *assertion.Thinned) (cluster.Outcome, error) {
	q := question(t.Subject, t.Predicate)
	known, err := b.db.readThinning(b.readable, q)
	if err != nil || known.AsOf >= t.AsOf {
		return cluster.Exists, err
	}

	state := b.Expiry()
	state.Imported = max(state.Imported, t.AsOf)
	return cluster.Created, errors.Join(b.beginOrSaveExpiry(state), b.markThinned(q, expiry.Past{AsOf: t.AsOf}))
}

// markSuccessor holds the claim that a supersession puts in the place of another. Without that claim, an import of
// the supersession would be refused. Only expiry asks for these marks, so they are kept from its first setting on.
func (b *Batch) markSuccessor(e assertion.Entry) error {
	s, ok := inEffect(e).(*assertion.Supersession)
	if !ok || s.By == nil {
		return nil
	}
	return b.setLookup(lookup(aboutSuccessor, s.By[:]), nil)
}

func (b *Batch) markAllSuccessors() error {
	return b.walkPrefix(lookup(aboutSupersession), func(k, _ []byte) error {
		at, err := seqAtEnd(k)
		if err != nil {
			return err
		}

		e, err := b.db.entryAt(b.readable, at)
		if err != nil {
			return err
		}
		return b.markSuccessor(e.Entry)
	})
}

// Expire applies a step of expiry. It must be alone in its batch, because it reads and deletes keys that a batch does
// not show before its commit. SetApplied must have named its entry of the log.
func (b *Batch) Expire(step *expiry.Step) error {
	if !b.writeOnly.Empty() || !b.readable.Empty() {
		return errors.New("a step of expiry must begin its batch")
	}

	applied, state := b.head.applied, b.Expiry()
	if !state.Runs() || step.Setting != state.Setting || step.Horizon.Time > state.Target(applied.CommittedAt) {
		return nil
	}

	before := state.Expired
	for _, group := range step.Groups {
		if err := b.expireGroup(&group, step.Horizon, &state); err != nil {
			return err
		}
	}

	if state.Expired > before && (step.Horizon.Index > state.Logged.Index || step.Horizon.Time > state.Logged.Time) {
		state.Logged = assertion.Horizon{Index: max(step.Horizon.Index, state.Logged.Index), Time: max(step.Horizon.Time, state.Logged.Time)}
		if err := b.logHorizon(&state.Logged); err != nil {
			return err
		}
	}

	state.Horizon = max(state.Horizon, step.Horizon.Time)
	if step.Cursor.Compare(state.Cursor) > 0 {
		state.Cursor = step.Cursor
	}
	return b.saveExpiry(state)
}

// logHorizon completes a horizon, and adds it to the history.
func (b *Batch) logHorizon(h *assertion.Horizon) (err error) {
	h.Leaves, err = b.db.leavesThrough(b.db.db, h.Index, b.head.leaves)
	if err != nil {
		return err
	}

	applied := b.head.applied
	return b.insert(h, assertion.Commit{Position: assertion.Position{Index: applied.Index}, At: applied.CommittedAt}, "")
}

// pauseExpiry stops an expiry that runs, until an administrator sets it again.
func (b *Batch) pauseExpiry() error {
	state := b.Expiry()
	if !state.Runs() {
		return nil
	}

	state.Paused = true
	return b.saveExpiry(state)
}

func (b *Batch) expireGroup(group *expiry.Group, horizon assertion.Horizon, state *expiry.State) error {
	base, err := b.loadIfPlain(group.Base, horizon)
	if err != nil || base == nil || !base.claim.Complete() || !state.Covers(base.claim.Subject) {
		return err
	}

	claims, err := b.loadReplaced(&base.claim, group.Claims, horizon)
	if err != nil || len(claims) == 0 {
		return err
	}

	for _, s := range claims {
		if err := b.hide(s); err != nil {
			return err
		}
		if err := b.deleteClaim(s); err != nil {
			return err
		}
		if at := s.seq.position(); at.Compare(state.Last) > 0 {
			state.Last = at
		}
	}
	state.Expired += uint64(len(claims))

	subject, predicate := base.claim.Subject, base.claim.Predicate
	b.db.writer.changed = append(b.db.writer.changed, claimChange{question: b.db.changes.hash(subject, predicate), seq: claims[0].seq, expired: true})
	return b.markThinned(question(subject, predicate), expiry.Past{AsOf: base.claim.Timestamp, KnownAt: group.Committed})
}

// loadIfPlain returns the claim at a position if it is still there, old and plain, and otherwise nil.
func (b *Batch) loadIfPlain(at assertion.Position, horizon assertion.Horizon) (s *storedClaim, _ error) {
	raw, err := b.seek(claimKey(newSeq(at)))
	if errors.Is(err, pebble.ErrNotFound) {
		return s, nil
	}
	if err != nil {
		return nil, err
	}

	stored, err := decodeStored(newSeq(at), raw)
	if err != nil {
		return nil, b.db.checkCorruption(err)
	}
	stored.claim.JudgeBy(b.historyCountedBy(stored))
	stored, err = b.recountIfStale(stored, nil)
	if err != nil {
		return nil, err
	}

	c := &stored.claim
	old := at.Index <= horizon.Index && max(c.Timestamp, c.Commit.At) <= horizon.Time
	if old && !stored.hasChanged() && expiry.IsPlain(c) {
		s = stored
	}
	return s, nil
}

// loadReplaced returns the claims at some positions if a base has replaced all of them, and nothing holds any. Records
// may have come between the plan and its step.
func (b *Batch) loadReplaced(base *assertion.Claim, positions []assertion.Position, horizon assertion.Horizon) (claims []*storedClaim, _ error) {
	v := &View{db: b.db, snapshot: b.readable, head: b.head}
	holds, err := v.expiryHolds(assertion.Question{Subject: base.Subject, Predicate: base.Predicate})
	if err != nil {
		return nil, err
	}
	imported, err := v.importsHoldThrough(base.SourceHash)
	if err != nil || base.Commit.Index <= imported {
		return nil, err
	}

	listed := make(map[assertion.Position]bool, len(positions))
	for _, at := range positions {
		s, err := b.loadIfPlain(at, horizon)
		if err != nil || s == nil || listed[at] {
			return nil, err
		}
		listed[at] = true

		c := &s.claim
		_, held := holds.Holds(at.Index)
		if held || at.Index <= imported || c.Subject != base.Subject || c.Predicate != base.Predicate || c.Timestamp >= base.Timestamp || expiry.StyleOf(c) != expiry.StyleOf(base) {
			return nil, nil
		}

		cited, err := v.isCited(c.Hash)
		if err != nil || cited {
			return nil, err
		}
		claims = append(claims, s)
	}
	return claims, nil
}

// thinning is what is stored of a question that has lost claims to expiry.
type thinning struct {
	expiry.Past
	// index is the log index of the last step that removed some, or 0 if none has.
	index uint64
}

func (d *DB) readThinning(r pebble.Reader, q []byte) (t thinning, _ error) {
	if d.used.lacks(aboutThinned) {
		return t, nil
	}

	raw, err := d.get(r, lookup(aboutThinned, q))
	if errors.Is(err, pebble.ErrNotFound) {
		return t, nil
	}
	if err != nil {
		return t, err
	}

	n := numberReader{b: raw}
	t.AsOf, t.KnownAt, t.index = n.uvarint(), n.uvarint(), n.uvarint()
	return t, d.checkCorruption(n.err)
}

func thinnedAtKey(index uint64, q []byte) []byte {
	return lookup(aboutThinnedAt, binary.BigEndian.AppendUint64(nil, index), q)
}

func (b *Batch) markThinned(q []byte, past expiry.Past) error {
	before, err := b.unmarkThinned(q)
	if err != nil {
		return err
	}

	past, index := past.Join(before), b.head.applied.Index
	value := binary.AppendUvarint(binary.AppendUvarint(binary.AppendUvarint(nil, past.AsOf), past.KnownAt), index)
	return b.setLookup(lookup(aboutThinned, q), value)
}

// unmarkThinned deletes the keys that say that a question was thinned, and returns what they said.
func (b *Batch) unmarkThinned(q []byte) (expiry.Past, error) {
	t, err := b.db.readThinning(b.readable, q)
	if err != nil || t.index == 0 {
		return t.Past, err
	}
	return t.Past, errors.Join(b.readable.Delete(lookup(aboutThinned, q), nil), b.readable.Delete(thinnedAtKey(t.index, q), nil))
}
