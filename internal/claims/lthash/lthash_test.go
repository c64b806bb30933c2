package lthash

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"

	"github.com/zeebo/blake3"
	"pgregory.net/rapid"
)

// Digests are stored, and compared between versions, so the fast paths must match the definition.
func TestStateMatchesThePlainDefinition(t *testing.T) {
	input := make([]byte, maxWideInput+100)
	rand.NewChaCha8([32]byte{}).Read(input)
	x := NewExpander("test")
	var got, want State
	for length := range input {
		if length > 256 && (length+1)%64 > 2 { // beyond that, only around the ends of blocks
			continue
		}
		var element Element
		blake3.DeriveKey("test", input[:length], element[:])
		change, sign := got.Add, uint16(1)
		if length%3 == 0 {
			change, sign = got.Remove, 0xffff
		}
		change(x.Expand(input[:length]))
		for i := 0; i < Bytes; i += 2 {
			lane := binary.LittleEndian.Uint16(want[i:]) + sign*binary.LittleEndian.Uint16(element[i:])
			binary.LittleEndian.PutUint16(want[i:], lane)
		}
		if got != want || got.Sum() != blake3.Sum256(want[:]) {
			t.Fatalf("the state differs after an input of %d bytes", length)
		}
	}
}

// A set has one state, whatever the order, the parts and the detours.
func TestStateIsThatOfTheSet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		elements := rapid.SliceOfN(rapid.SliceOfN(rapid.Byte(), 0, 40), 0, 12).Draw(t, "elements")
		x := NewExpander("test")
		var inOrder, shuffled, other State
		for _, e := range elements {
			inOrder.Add(x.Expand(e))
		}
		for i, e := range rapid.Permutation(elements).Draw(t, "shuffled") {
			part := &shuffled
			if i%2 == 1 {
				part = &other
			}
			part.Add(x.Expand(e))
		}
		gone := x.Expand([]byte("an element that goes again"))
		shuffled.Add(gone)
		shuffled.AddState(&other)
		if len(elements) > 0 && shuffled.Sum() == inOrder.Sum() {
			t.Fatal("an element more has the same state")
		}
		shuffled.Remove(x.Expand([]byte("an element that goes again")))
		if shuffled != inOrder {
			t.Fatal("the same set has two states")
		}
	})
}
