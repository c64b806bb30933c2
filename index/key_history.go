package index

import (
	"errors"
	"io"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// readKeys reads the history of signing keys that a state has, which is nil without successions and
// revocations. The newest one that was read is kept, since views read it whenever a commit is under way.
func (d *DB) readKeys(r pebble.Reader) (*assertion.KeyHistory, error) {
	raw, err := d.get(r, keyLastKeyChange)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if kept := d.keys.Load(); kept != nil {
		if last := newSeq(kept.Changes()[len(kept.Changes())-1].Commit.Position); string(last[:]) == string(raw) {
			return kept, nil
		}
	}
	var changes []recordedEntry
	err = d.walkGroups(r, lookup(aboutKeyChange), seqLen, func(k, _ []byte) (bool, error) {
		change, err := d.entryAt(r, seq(k[len(k)-seqLen:]))
		changes = append(changes, change)
		return false, err
	})
	if err != nil {
		return nil, err
	}
	keys := assertion.NewKeyHistory(changes)
	d.keys.Store(keys)
	return keys, nil
}

// Keys is the history of signing keys by which the view shows claims and other entries.
func (v *View) Keys() *assertion.KeyHistory {
	if v.keys == nil && v.known != nil && v.head.keys != nil {
		v.keys = &viewKeys{history: v.head.keys.Before(func(c assertion.Commit) bool { return !v.knew(c) })}
	}
	if v.keys != nil {
		return v.keys.history
	}
	return v.head.keys
}

// viewKeys is a history that may differ from that of the newest state.
type viewKeys struct {
	history *assertion.KeyHistory
	// fixed says that it holds whatever time the view is of.
	fixed bool
}

// KeepKeys makes the view judge the past by what is known of signing keys now.
func (v *View) KeepKeys() { v.keys, v.sourceMemos = &viewKeys{v.head.keys, true}, sourceMemos{} }

// WithKeyHistory returns a Fork that shows the newest state as it would be with another history of keys.
// Like a view of the past, it cannot answer from sums.
func (v *View) WithKeyHistory(keys *assertion.KeyHistory) io.Closer {
	return &View{db: v.db, snapshot: v.snapshot, head: v.head, known: new(uint64(math.MaxUint64)), hiddenFrom: v.head.work.hiddenFrom, keys: &viewKeys{keys, true}}
}

// inEffect reports whether an entry was known, and is not void.
func (v *View) inEffect(e recordedEntry) bool {
	return v.knew(e.Commit) && !v.Keys().Voids(e.Entry, e.Commit.Position)
}

// SignedAt is where a key's signature on a record was committed, void or not, or cluster.ErrNotFound.
func (v *View) SignedAt(agent assertion.AgentID, record assertion.Hash) (assertion.Position, error) {
	unrevoked := &View{db: v.db, snapshot: v.snapshot, head: v.head, keys: &viewKeys{fixed: true}}
	if c, err := unrevoked.Get(record); err == nil {
		if i := slices.Index(assertion.Signers(&c.Assertion), agent); i >= 0 {
			return c.SignatureCommits[i].Position, nil
		}
	} else if !errors.Is(err, cluster.ErrNotFound) {
		return assertion.Position{}, err
	}
	e, found, err := unrevoked.latest(lookup(aboutHash, record[:]))
	if err == nil && (!found || !slices.Contains(assertion.Signers(e.Entry), agent)) {
		err = cluster.ErrNotFound
	}
	return e.Commit.Position, err
}
