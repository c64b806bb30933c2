// Package lthash is a set hash: LtHash16 with 1024 lanes over BLAKE3 (Bellare
// and Micciancio 1997; Lewi, Kim, Maykov and Weis, "Securing Update Propagation
// with Homomorphic Hashing", 2019). The state of a set is the lane-wise sum of
// its elements' expansions modulo 2^16, so that elements can be added and
// removed in any order, and states of parts be summed.
//
// The caller defines which bytes represent an element.
package lthash

import (
	"encoding/binary"

	"github.com/zeebo/blake3"
	"lukechampine.com/blake3/guts"
)

// Bytes is the length of a state.
const Bytes = 2048

// State is that of a set; the zero value is that of the empty one.
type State [Bytes]byte

// Element is the expansion of one element.
type Element [Bytes]byte

// Add puts an element into the set, once more if it is there.
func (s *State) Add(e *Element) { s.AddState((*State)(e)) }

// topBits is the highest bit of each of the four lanes in a word. Handling these bits
// separately keeps a carry or a borrow from crossing into the next lane.
const topBits = 0x8000_8000_8000_8000

// AddState puts the elements of another set into the set.
func (s *State) AddState(o *State) {
	for i := 0; i < Bytes; i += 8 {
		a, b := binary.LittleEndian.Uint64(s[i:i+8]), binary.LittleEndian.Uint64(o[i:i+8])
		binary.LittleEndian.PutUint64(s[i:i+8], (a&^topBits+b&^topBits)^((a^b)&topBits))
	}
}

// Remove takes an element out of the set.
func (s *State) Remove(e *Element) {
	for i := 0; i < Bytes; i += 8 {
		a, b := binary.LittleEndian.Uint64(s[i:i+8]), binary.LittleEndian.Uint64(e[i:i+8])
		binary.LittleEndian.PutUint64(s[i:i+8], ((a|topBits)-b&^topBits)^(^(a^b)&topBits))
	}
}

// Sum is the short form: BLAKE3-256 of the state.
func (s *State) Sum() [32]byte {
	block := guts.WordsToBytes(guts.CompressNode(root(s[:], &guts.IV, 0)))
	return [32]byte(block[:32])
}

// Expander makes elements. It is kept from one to the next because its hashing
// memory costs more than the hashing. One goroutine uses it at a time.
//
// Nearly all of the work is BLAKE3's extended output, which package guts computes 16 blocks
// at a time, and zeebo/blake3 one by one. The latter remains for the rare input of more than
// 16 KiB, since lukechampine.com/blake3 has no reusable hasher in derive-key mode.
type Expander struct {
	key     [8]uint32 // the hash of the context
	hasher  *blake3.Hasher
	element Element
}

// NewExpander returns an expander for one kind of element, which a context of
// BLAKE3's derive-key mode separates from others. The context is a short text.
func NewExpander(context string) *Expander {
	key := guts.ChainingValue(root([]byte(context), &guts.IV, guts.FlagDeriveKeyContext))
	return &Expander{key: key, hasher: blake3.NewDeriveKey(context)}
}

// Expand returns the element that some bytes stand for: the first 2048 bytes of
// their hash. It holds until the next call.
func (x *Expander) Expand(b []byte) *Element {
	if len(b) > maxWideInput {
		x.hasher.Reset()
		_, _ = x.hasher.Write(b) // a hash never fails
		_, _ = x.hasher.Digest().Read(x.element[:])
		return &x.element
	}
	const step = guts.MaxSIMD * guts.BlockSize
	node := root(b, &x.key, guts.FlagDeriveKeyMaterial)
	for at := 0; at < Bytes; at += step {
		node.Counter = uint64(at / guts.BlockSize)
		guts.CompressBlocks((*[step]byte)(x.element[at:]), node)
	}
	return &x.element
}

// maxWideInput is how much package guts compresses in one call.
const maxWideInput = guts.MaxSIMD * guts.ChunkSize

// root is the root of BLAKE3's tree for an input of at most maxWideInput bytes.
func root(input []byte, key *[8]uint32, mode uint32) guts.Node {
	node := guts.CompressSlice(input, key, 0, mode)
	node.Flags |= guts.FlagRoot
	return node
}
