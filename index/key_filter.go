package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

// keyFilter tells without a read that a key is new, as the hashes of nearly all claims and the
// questions of a first import are. Pebble's Bloom filters do not cover the memtables, and asking
// them opens a table on every level, so that costs more the larger the index is.
//
// It keeps a fingerprint of two bytes for every key that begins with prefix. A few of the new keys
// have to be looked up all the same (fingerprintSet).
//
// Opening an index reads nothing for it. The writer loads the keys in order, a few with each new claim.
type keyFilter struct {
	prefix, end []byte
	// perClaim is how many stored keys are loaded for each new claim.
	perClaim int

	mu    sync.Mutex // never held during I/O; the writer reads next without it
	next  []byte     // the keys before this one are loaded
	known fingerprintSet
}

const (
	// These keep the cost of loading near that of the lookup which the filter will save. A question
	// costs more than a hash, because it goes to a random place.
	hashesPerClaim    = 32
	questionsPerClaim = 8

	// leastDeadKeys is how many fingerprints of deleted keys are not worth loading the others again.
	leastDeadKeys = 1 << 16
)

// newKeyFilter returns the filter of an index that has so many claims, with no key loaded.
func newKeyFilter(prefix []byte, perClaim int, claims uint64) *keyFilter {
	return &keyFilter{prefix: prefix, end: upperBound(prefix), perClaim: perClaim, next: prefix, known: newFingerprintSet(claims)}
}

// keyFingerprint takes a claim's hash as it is, so that loading those only appends to the shards.
func keyFingerprint(k []byte) uint64 {
	if k[0] == spaceHash {
		return binary.BigEndian.Uint64(k[1:])
	}
	return xxhash.Sum64(k)
}

// covers reports whether a key has the filter's prefix, and is among those that are loaded.
func (f *keyFilter) covers(k []byte) bool {
	return bytes.HasPrefix(k, f.prefix) && bytes.Compare(k, f.next) < 0
}

// excludes reports whether a key certainly does not exist.
func (f *keyFilter) excludes(k []byte) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.covers(k) && !f.known.contains(keyFingerprint(k))
}

// add records a key. It must be called before the key is committed.
func (f *keyFilter) add(k []byte) {
	if f.covers(k) {
		f.insert(k)
	}
}

func (f *keyFilter) insert(k []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.known.add(keyFingerprint(k))
}

// restartIfHalfDead begins to load the keys again once most fingerprints are of deleted ones, since none can be
// taken out. live is the number of keys. The writer calls it between two batches.
func (f *keyFilter) restartIfHalfDead(live uint64) {
	if f.known.len() <= 2*live+leastDeadKeys {
		return
	}

	f.mu.Lock()
	defer f.mu.Unlock()
	f.next, f.known = f.prefix, newFingerprintSet(live)
}

// load loads further keys after a commit that has changed the number of claims, with the expired ones, from before to now.
func (f *keyFilter) load(r pebble.Reader, before, now uint64) error {
	if now <= before || bytes.Equal(f.next, f.end) {
		return nil
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: f.next, UpperBound: f.end})
	if err != nil {
		return err
	}
	left, next := f.perClaim*int(now-before), f.end
	for it.First(); it.Valid() && left > 0; it.Next() {
		f.insert(it.Key())
		left--
	}
	if it.Valid() {
		next = bytes.Clone(it.Key())
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.next = next
	return nil
}
