package index

import (
	"bytes"
	"hash/maphash"
	"math"
	"sync"
)

// supportCache mirrors the recently written keys of spaceSupport that the writer looks up.
// Claims on one question tend to arrive close together, and each of them needs five such
// keys, most of which do not exist.
//
// The cache can tell that too. A question's keys contain the log position of its first claim,
// so if that position is later than the start of the cache, every one of them has passed
// through here. The same holds for the keys of sums that were begun after the start of the cache.
//
// There are two generations; the older one is dropped when the younger one is full.
type supportCache struct {
	// mu is for the readers of own_claims_cache.go. The writer holds it while it changes the cache.
	mu         sync.Mutex
	limit      int // bytes in a generation
	seed       maphash.Seed
	hashMask   uint32 // tests narrow it to make keys collide
	young, old cacheGeneration
	scratch    []byte // where lists are put together
}

// suspended is the start of a cache that has missed a write.
const suspended = math.MaxUint64

// questionPrefixLen is the length of a key of spaceSupport up to the end of its question.
const questionPrefixLen = 2 + seqLen

func newSupportCache(size int64, applied uint64) *supportCache {
	c := &supportCache{limit: int(size / 2), hashMask: math.MaxUint32, seed: maphash.MakeSeed()}
	c.reset(applied)
	return c
}

// discard empties the cache after a batch that was not committed.
func (c *supportCache) discard(applied uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.reset(applied)
}

// reset empties the cache, which will see all writes after a log index.
func (c *supportCache) reset(since uint64) {
	c.young, c.old = newGeneration(since), newGeneration(since)
}

// trim keeps the cache within its size. It is called between batches.
func (c *supportCache) trim(applied uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.young.since == suspended, c.young.size() > 2*c.limit: // one huge batch must not keep its memory
		c.reset(applied)
	case c.young.size() > c.limit:
		c.young, c.old = c.old.reuse(applied), c.young
	}
}

// cacheable reports whether the cache keeps a key of spaceSupport. None of these has an empty
// value, so an empty value stands for a deleted key.
func cacheable(k []byte) bool {
	switch k[1] {
	case supportQuestion, supportSums, supportSource, supportBySource, supportCurrent, supportReplaced, supportAgent:
		return true
	}
	return false
}

// complete reports whether the cache has seen every write to the question of a key.
func (c *supportCache) complete(k []byte) bool { return c.old.precedes(k) }

// get returns the value of a key of spaceSupport, which is empty if the key does not exist.
// If known is false, Pebble has to be asked. The value is valid until the next write.
func (c *supportCache) get(k []byte) (value []byte, known bool) {
	if !cacheable(k) {
		return nil, false
	}
	return c.load(k)
}

// noteNewSums records that a question has no keys of sums yet, and is about to get them.
func (c *supportCache) noteNewSums(question seq) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.young.newSums[question] = struct{}{}
}

// write records that a key of spaceSupport was set, or deleted with an empty value.
func (c *supportCache) write(k, value []byte) error {
	if c.young.size() > maxGenerationBytes {
		c.reset(suspended)
	}
	if cacheable(k) {
		c.store(k, value)
	}
	switch k[1] {
	case supportSource:
		return c.noteSource(seq(k[2:]), value)
	case supportEarlier, supportQualified:
		c.noteIrregular(seq(k[2:]))
	}
	return nil
}

func (c *supportCache) hash(k []byte) uint32 { return uint32(maphash.Bytes(c.seed, k)) & c.hashMask }

func (c *supportCache) load(k []byte) (value []byte, known bool) {
	hash := c.hash(k)
	for _, g := range [...]*cacheGeneration{&c.young, &c.old} {
		if at, ok := g.slots[hash]; ok {
			if heldKey, value := g.pair(at); bytes.Equal(heldKey, k) {
				return value, true
			}
			return nil, false // another key has taken the slot
		}
		if g.precedes(k) || g.precedesSums(k) {
			return nil, true
		}
	}
	return nil, false
}

func (c *supportCache) store(k, value []byte) { c.young.put(c.hash(k), k, value, c.limit) }

// list returns a value that the cache builds up from all writes to a question, unless it has
// missed some or the value has more than limit bytes.
func (c *supportCache) list(k []byte, limit int) (value []byte, known bool) {
	if !c.complete(k) {
		return nil, false
	}
	value, known = c.load(k)
	return value, known && len(value) <= limit
}
