package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
)

// keyFilter tells without a read that a key is new, as the hashes of nearly all claims and the
// questions of a first import are. Pebble's Bloom filters do not cover the memtables, and asking
// them opens a table on every level, so that costs more the larger the index is.
//
// It keeps a fingerprint of 28 bits for every key that begins with prefix, in two bytes each: 12
// bits choose a shard, and 16 are stored there. With five million keys, 2 % of the new ones have
// to be looked up all the same.
//
// Opening an index reads nothing for it. The writer loads the keys in order, a few with each new claim.
type keyFilter struct {
	prefix, end []byte
	// perClaim is how many stored keys are loaded for each new claim.
	perClaim int

	mu     sync.Mutex // never held during I/O; the writer reads without it
	next   []byte     // the keys before this one are loaded
	shards [filterShards][]uint16
}

const (
	filterShards = 1 << 12
	// These keep the cost of loading near that of the lookup which the filter will save. A question
	// costs more than a hash, because it goes to a random place.
	hashesPerClaim    = 32
	questionsPerClaim = 8
	// maxFilteredClaims bounds the memory of the filters. A larger index does without them.
	maxFilteredClaims = 1 << 24
)

func newKeyFilter(prefix []byte, perClaim int) *keyFilter {
	return &keyFilter{prefix: prefix, end: upperBound(prefix), perClaim: perClaim, next: prefix}
}

// keyFingerprint takes a claim's hash as it is, so that loading those only appends to the shards.
func keyFingerprint(k []byte) (shard int, bits uint16) {
	var first uint32
	if k[0] == spaceHash {
		first = binary.BigEndian.Uint32(k[1:])
	} else {
		first = uint32(xxhash.Sum64(k))
	}
	return int(first >> 20), uint16(first >> 4)
}

// covers reports whether a key has the filter's prefix, and is among those that are loaded.
func (f *keyFilter) covers(k []byte) bool {
	return bytes.HasPrefix(k, f.prefix) && bytes.Compare(k, f.next) < 0
}

// excludes reports whether a key certainly does not exist.
func (f *keyFilter) excludes(k []byte) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.covers(k) {
		return false
	}
	shard, bits := keyFingerprint(k)
	_, found := slices.BinarySearch(f.shards[shard], bits)
	return !found
}

// add records a key. It must be called before the key is committed.
func (f *keyFilter) add(k []byte) {
	if f.covers(k) {
		f.insert(k)
	}
}

func (f *keyFilter) insert(k []byte) {
	shard, bits := keyFingerprint(k)
	if at, found := slices.BinarySearch(f.shards[shard], bits); !found {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.shards[shard] = slices.Insert(f.shards[shard], at, bits)
	}
}

// load loads further keys after a commit that has changed the number of claims from before to now.
func (f *keyFilter) load(r pebble.Reader, before, now uint64) error {
	if now > maxFilteredClaims {
		f.forget()
		return nil
	}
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

// forget frees the fingerprints. The filter then excludes nothing.
func (f *keyFilter) forget() {
	if bytes.Equal(f.next, f.prefix) {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.next = f.prefix
	clear(f.shards[:])
}
