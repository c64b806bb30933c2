package index

import (
	"bytes"
	"hash/maphash"
	"math"
	"slices"
	"sync"
)

// supportCache mirrors the recently written keys of spaceSupport that the writer looks up.
// Claims on one question tend to arrive close together, and each of them needs five such
// keys, most of which do not exist.
//
// The cache can tell that too. A question's keys contain the log position of its first claim,
// so if that position is later than the start of the cache, every one of them has passed
// through here.
//
// There are two generations; the older one is dropped when the younger one is full.
type supportCache struct {
	// mu is for the readers of own_cache.go. The writer holds it while it changes the cache.
	mu         sync.Mutex
	limit      int // bytes in a generation
	seed       maphash.Seed
	young, old generation
}

// generation is a hash table without pointers, which the garbage collector need not scan.
type generation struct {
	since uint64 // the log index after which it began
	slots map[uint64]slot
	data  []byte
}

// slot locates a key, followed by its value, in the data of a generation.
type slot struct {
	offset           int
	keyLen, valueLen int32
}

// slotBytes is roughly what a slot takes in its map.
const slotBytes = 40

// suspended is the start of a cache that has missed a write.
const suspended = math.MaxUint64

// questionPrefixLen is the length of a key of spaceSupport up to the end of its question.
const questionPrefixLen = 2 + seqLen

func newSupportCache(size int64, applied uint64) *supportCache {
	c := &supportCache{limit: int(size / 2), seed: maphash.MakeSeed()}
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
	c.young = generation{since: since, slots: map[uint64]slot{}}
	c.old = generation{since: since, slots: map[uint64]slot{}}
}

// trim keeps the cache within its size. It is called between batches.
func (c *supportCache) trim(applied uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.young.since == suspended, c.young.size() > 2*c.limit: // one huge batch must not keep its memory
		c.reset(applied)
	case c.young.size() > c.limit:
		clear(c.old.slots)
		c.young, c.old = generation{since: applied, slots: c.old.slots, data: c.old.data[:0]}, c.young
	}
}

func (g *generation) size() int { return len(g.data) + slotBytes*len(g.slots) }

// cacheable reports whether the cache keeps a key of spaceSupport. None of these has an empty
// value, so an empty value stands for a deleted key.
func cacheable(k []byte) bool {
	switch k[1] {
	case supportTopic, supportSums, supportSource, supportStanding, supportCurrent, supportReplaced, supportAgent:
		return true
	}
	return false
}

// complete reports whether the cache has seen every write to the question of a key.
func (c *supportCache) complete(k []byte) bool { return c.old.precedes(k) }

// precedes reports whether the generation began before the question of a key.
func (g *generation) precedes(k []byte) bool {
	return k[1] != supportTopic && seq(k[2:questionPrefixLen]).position().Index > g.since
}

// get returns the value of a key of spaceSupport, which is empty if the key does not exist.
// If known is false, Pebble has to be asked. The value is valid until the next write.
func (c *supportCache) get(k []byte) (value []byte, known bool) {
	if !cacheable(k) {
		return nil, false
	}
	return c.load(k)
}

// write records that a key of spaceSupport was set or deleted.
func (c *supportCache) write(k, value []byte, deleted bool) {
	if cacheable(k) {
		c.store(k, value)
	}
	switch k[1] {
	case supportValue:
		c.listValue(seq(k[2:]), k[questionPrefixLen:], deleted)
	case supportSource:
		c.noteSource(seq(k[2:]), value)
	case supportEarlier, supportQualified:
		c.noteIrregular(seq(k[2:]))
	}
}

func (c *supportCache) load(k []byte) (value []byte, known bool) {
	hash := maphash.Bytes(c.seed, k)
	for _, g := range [...]*generation{&c.young, &c.old} {
		if s, ok := g.slots[hash]; ok {
			pair := g.data[s.offset:][:s.keyLen+s.valueLen]
			return slices.Clip(pair[s.keyLen:]), bytes.Equal(pair[:s.keyLen], k) // another key may have taken the slot
		}
		if g.precedes(k) {
			return nil, true
		}
	}
	return nil, false
}

func (c *supportCache) store(k, value []byte) {
	g, hash := &c.young, maphash.Bytes(c.seed, k)
	s, ok := g.slots[hash]
	if ok && len(k)+len(value) <= int(s.keyLen+s.valueLen) {
		copy(g.data[s.offset:], k)
		copy(g.data[s.offset+len(k):], value)
	} else {
		s.offset = len(g.data)
		if len(k)+len(value) > cap(g.data)-len(g.data) { // append grows in small steps, and copies each time
			g.data = slices.Grow(g.data, max(0, min(3*len(g.data), c.limit-len(g.data))))
		}
		g.data = append(append(g.data, k...), value...)
	}
	g.slots[hash] = slot{s.offset, int32(len(k)), int32(len(value))}
}

// valueIDs returns the ids of a question's values, sorted and concatenated, if the cache has
// all of them. The list is kept under the prefix of their keys, and given up once it has
// grown beyond fewValues.
func (c *supportCache) valueIDs(question seq) (ids []byte, known bool) {
	return c.list(supportKey(supportValue, question[:]), fewValues*len(valueID{}))
}

// list returns a value that the cache builds up from all writes to a question, unless it has
// missed some or the value has more than limit bytes.
func (c *supportCache) list(k []byte, limit int) (value []byte, known bool) {
	if !c.complete(k) {
		return nil, false
	}
	value, known = c.load(k)
	return value, known && len(value) <= limit
}

func (c *supportCache) listValue(question seq, id []byte, deleted bool) {
	ids, known := c.valueIDs(question)
	if !known {
		return
	}
	at := 0
	for at < len(ids) && bytes.Compare(ids[at:at+len(id)], id) < 0 {
		at += len(id)
	}
	before, after := ids[:at], bytes.TrimPrefix(ids[at:], id)
	if deleted {
		id = nil
	}
	c.store(supportKey(supportValue, question[:]), slices.Concat(before, id, after))
}
