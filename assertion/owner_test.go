package assertion

import (
	"encoding/binary"
	"math"
	"slices"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"pgregory.net/rapid"
)

// ownerlessByArithmetic is what Ownerless says, from the curve itself: the point is
// of small order, or encoding it again gives other bytes. Bytes that are no point
// are only checked for y < p.
func ownerlessByArithmetic(a AgentID) bool {
	var point curve.EdwardsPoint
	encoded := curve.CompressedEdwardsY(a)
	if _, err := point.SetCompressedY(&encoded); err != nil {
		reversed := slices.Clone(a[:])
		slices.Reverse(reversed)
		reversed[0] &= 0x7f
		return slices.Compare(reversed, slices.Concat([]byte{0x7f}, slices.Repeat([]byte{0xff}, 30), []byte{0xed})) >= 0
	}
	var again curve.CompressedEdwardsY
	return point.IsSmallOrder() || *again.SetEdwardsPoint(&point) != encoded
}

// ownerlessAgents returns every id that is Ownerless: 48, of which 14 are of small
// order.
func ownerlessAgents() (all []AgentID) {
	order8 := ofOrder8()
	ys := []coordinate{{0}, {1}, order8[0], order8[1]}
	for i := range uint64(20) {
		ys = append(ys, coordinate{lowestOfPrime - 1 + i, math.MaxUint64, math.MaxUint64, math.MaxInt64})
	}
	for _, y := range ys {
		for _, sign := range []uint64{0, signOfX} {
			var a AgentID
			for i, word := range y {
				binary.LittleEndian.PutUint64(a[8*i:], word)
			}
			binary.LittleEndian.PutUint64(a[24:], y[3]|sign)
			all = append(all, a)
		}
	}
	return all
}

func TestOwnerlessAgentsAreThoseOfTheCurve(t *testing.T) {
	all, distinct, small := ownerlessAgents(), map[AgentID]bool{}, 0
	for _, a := range all {
		distinct[a] = true
		if !a.Ownerless() || a.Owned() || !ownerlessByArithmetic(a) {
			t.Errorf("%s: ownerless %t, owned %t, by arithmetic %t", a, a.Ownerless(), a.Owned(), ownerlessByArithmetic(a))
		}
	}
	for _, encoding := range smallOrderPoints() {
		if distinct[fromHex[AgentID](t, encoding)] {
			small++
		}
	}
	if len(all) != 48 || len(distinct) != 48 || small != 14 {
		t.Errorf("%d ids, %d distinct, %d of small order; want 48, 48, 14", len(all), len(distinct), small)
	}
}

// Near the bounds and anywhere else, the comparison says what the curve says.
func TestOwnerlessIsWhatTheCurveSays(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := AgentOf(testKey(rapid.Byte().Draw(t, "key")))
		if rapid.Bool().Draw(t, "near") {
			a = rapid.SampledFrom(ownerlessAgents()).Draw(t, "agent")
			a[rapid.SampledFrom([]int{0, 0, 0, 1, 7, 8, 16, 24, 30, 31}).Draw(t, "byte")] ^= rapid.Byte().Draw(t, "change")
		}
		if got, want := a.Ownerless(), ownerlessByArithmetic(a); got != want {
			t.Fatalf("%s: %t, the curve says %t", a, got, want)
		}
	})
}
