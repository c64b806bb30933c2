package index

import (
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// hashFilter tells without a read that a claim is new, as nearly all are. Pebble's Bloom
// filters do not cover the memtables, and asking them opens a table on every level.
//
// It keeps the first 28 bits of every hash in spaceHash, in two bytes each: 12 bits choose a
// shard, and 16 are stored there. With five million claims, 2 % of the new ones have to be
// looked up all the same.
//
// Opening an index reads nothing for it. The writer loads the shards in order, a little with
// each new claim.
type hashFilter struct {
	mu     sync.Mutex // never held during I/O; the writer reads without it
	shards [][]uint16 // those that are loaded, each sorted
	credit int        // how many hashes the writer may load
}

const (
	hashShards = 1 << 12
	// hashesPerClaim is how many stored hashes are loaded for each new claim. That costs about
	// as much as the lookup which the filter will save.
	hashesPerClaim = 32
	// maxFilteredClaims bounds the filter's memory. A larger index does without it.
	maxFilteredClaims = 1 << 24
)

// splitHash splits the beginning of a key of spaceHash.
func splitHash(k []byte) (shard int, bits uint16) {
	first := binary.BigEndian.Uint32(k[1:])
	return int(first >> 20), uint16(first >> 4)
}

// shardStart is the lowest key of a shard, and the end of the one before it.
func shardStart(shard int) []byte {
	if shard == hashShards {
		return []byte{spaceHash + 1}
	}
	return binary.BigEndian.AppendUint16([]byte{spaceHash}, uint16(shard<<4))
}

// excludes reports whether a key of spaceHash certainly does not exist.
func (f *hashFilter) excludes(k []byte) bool {
	shard, bits := splitHash(k)
	f.mu.Lock()
	defer f.mu.Unlock()
	if shard >= len(f.shards) {
		return false
	}
	_, found := slices.BinarySearch(f.shards[shard], bits)
	return !found
}

// add records a key of spaceHash. It must be called before the key is committed.
func (f *hashFilter) add(k []byte) {
	shard, bits := splitHash(k)
	if shard >= len(f.shards) {
		return
	}
	if at, found := slices.BinarySearch(f.shards[shard], bits); !found {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.shards[shard] = slices.Insert(f.shards[shard], at, bits)
	}
}

// load loads further shards after a commit that has changed the number of claims from before to now.
func (f *hashFilter) load(r pebble.Reader, before, now uint64) error {
	if now > maxFilteredClaims {
		f.setShards(nil)
		return nil
	}
	if now <= before || len(f.shards) == hashShards {
		return nil
	}
	if f.credit += hashesPerClaim * int(now-before); f.credit <= 0 {
		return nil
	}
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: shardStart(len(f.shards)), UpperBound: shardStart(hashShards)})
	if err != nil {
		return err
	}
	shards := f.shards
	for it.First(); f.credit > 0 && len(shards) < hashShards; {
		var next []uint16
		for ; it.Valid(); it.Next() {
			shard, bits := splitHash(it.Key())
			if shard != len(shards) {
				break
			}
			next = append(next, bits)
		}
		shards, f.credit = append(shards, next), f.credit-len(next)
	}
	if err := errors.Join(it.Error(), it.Close()); err != nil {
		return err
	}
	f.setShards(shards)
	return nil
}

func (f *hashFilter) setShards(shards [][]uint16) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.shards = shards
}
