package spill

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func TestBitsHaveExactlyTheNumbersThatWereAdded(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		highest := rapid.IntRange(0, 40).Draw(t, "highest")
		bits, added := NewBits(highest), rapid.SliceOf(rapid.IntRange(0, highest)).Draw(t, "added")
		for _, n := range added {
			bits.Add(n)
		}
		for n := range highest + 1 {
			if bits.Has(n) != slices.Contains(added, n) || 8*len(bits) > highest+8 {
				t.Fatalf("%d is in the set: %v, which has %d bytes", n, bits.Has(n), len(bits))
			}
		}
	})
}
