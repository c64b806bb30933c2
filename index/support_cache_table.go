package index

import (
	"encoding/binary"
	"slices"
)

// cacheGeneration is one half of the supportCache: a hash table without pointers, which the garbage
// collector need not scan. A lookup mostly waits for memory, so slots are as small as can be.
// A key takes the slot of another one with the same hash.
type cacheGeneration struct {
	since uint64            // the log index after which it began
	slots map[uint32]uint32 // hash → offset in pairs
	pairs []byte            // each is the lengths of key and value, then both
	// newSums are the questions that have got their sums since it began.
	newSums map[seq]struct{}
}

const (
	pairHead = 8
	// slotBytes is roughly what a slot takes in its map.
	slotBytes = 16
	// maxGenerationBytes keeps the offsets within 32 bits.
	maxGenerationBytes = 1 << 30
)

func newGeneration(since uint64) cacheGeneration {
	return cacheGeneration{since: since, slots: map[uint32]uint32{}, newSums: map[seq]struct{}{}}
}

// reuse returns an empty generation in the memory of g.
func (g *cacheGeneration) reuse(since uint64) cacheGeneration {
	clear(g.slots)
	clear(g.newSums)
	return cacheGeneration{since: since, slots: g.slots, pairs: g.pairs[:0], newSums: g.newSums}
}

func (g *cacheGeneration) size() int { return len(g.pairs) + slotBytes*(len(g.slots)+len(g.newSums)) }

// precedes reports whether the generation began before the question of a key.
func (g *cacheGeneration) precedes(k []byte) bool {
	return k[1] != supportQuestion && seq(k[2:questionPrefixLen]).position().Index > g.since
}

// precedesSums reports whether a key is one of the sums of a question, and the generation began before those.
func (g *cacheGeneration) precedesSums(k []byte) bool {
	if k[1] == supportQuestion || !cacheable(k) {
		return false
	}
	_, found := g.newSums[seq(k[2:questionPrefixLen])]
	return found
}

func (g *cacheGeneration) pair(at uint32) (k, value []byte) {
	head, rest := g.pairs[at:], g.pairs[at+pairHead:]
	keyLen, valueLen := binary.LittleEndian.Uint32(head), binary.LittleEndian.Uint32(head[4:])
	return rest[:keyLen], slices.Clip(rest[keyLen:][:valueLen])
}

// put stores a pair, in the place of the last one with its hash if it fits there. The generation
// is expected to grow to limit bytes.
func (g *cacheGeneration) put(hash uint32, k, value []byte, limit int) {
	if at, ok := g.slots[hash]; ok {
		if heldKey, held := g.pair(at); len(k)+len(value) <= len(heldKey)+len(held) {
			appendPair(g.pairs[:at], k, value) // overwrites in place
			return
		}
	}
	if pairHead+len(k)+len(value) > cap(g.pairs)-len(g.pairs) { // append grows in small steps, and copies each time
		g.pairs = slices.Grow(g.pairs, max(0, min(3*len(g.pairs), limit-len(g.pairs))))
	}
	g.slots[hash] = uint32(len(g.pairs))
	g.pairs = appendPair(g.pairs, k, value)
}

func appendPair(b, k, value []byte) []byte {
	b = binary.LittleEndian.AppendUint32(b, uint32(len(k)))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(value)))
	return append(append(b, k...), value...)
}
