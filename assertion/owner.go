package assertion

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/oasisprotocol/curve25519-voi/curve"
)

// Owned reports whether only the holder of a private key can sign for an agent:
// its id is a point of the curve, and not Ownerless.
func (a AgentID) Owned() bool {
	if a.Ownerless() {
		return false
	}
	var point curve.EdwardsPoint
	_, err := point.SetCompressedY((*curve.CompressedEdwardsY)(&a))
	return err == nil
}

// Ownerless reports whether an agent's id is an encoding that no key pair has: of
// a point of small order, for which anyone can make signatures that hold under the
// rules of ZIP 215, or one that is not canonical. Such signatures are refused as
// they come in, and those that were stored before that are nobody's voice.
//
// It compares a few numbers, so that it can be asked of every voice. Bytes that are
// no point of the curve are neither Ownerless nor Owned; no signature holds for
// them.
func (a AgentID) Ownerless() bool {
	y := coordinate{}
	for i := range y {
		y[i] = binary.LittleEndian.Uint64(a[8*i:])
	}
	y[3] &^= signOfX
	switch {
	case y[3] == math.MaxInt64 && y[2] == math.MaxUint64 && y[1] == math.MaxUint64:
		return y[0] >= lowestOfPrime-1 // -1, of order 2, and what is not canonical
	case y[3] == 0 && y[2] == 0 && y[1] == 0:
		return y[0] <= 1 // 0, of order 4, and 1, the neutral element
	}
	order8 := ofOrder8()
	return y == order8[0] || y == order8[1]
}

// coordinate is the y of a point in four words, the lowest first.
type coordinate [4]uint64

const (
	signOfX = 1 << 63 // in the highest word of an encoded point
	// lowestOfPrime is the lowest word of the field's prime, 2^255 - 19, whose other
	// words are all ones.
	lowestOfPrime = math.MaxUint64 - 18
)

// ofOrder8 are the y of the four points of order 8.
func ofOrder8() [2]coordinate {
	return [2]coordinate{
		{0xb027b2c28f95e826, 0xf098eff289f4c345, 0x3933c6d305acdfd5, 0x05fc536d880238b1},
		{0x4fd84d3d706a17c7, 0x0f67100d760b3cba, 0xc6cc392cfa53202a, 0x7a03ac9277fdc74e},
	}
}

// DropOwnerless removes the signatures of keys that nobody owns, unless there are no
// others: for taking in again what was stored before they were refused.
func (a *Assertion) DropOwnerless() {
	if !a.Ownerless() {
		a.Signatures = slices.DeleteFunc(a.Signatures, func(s Signature) bool { return s.AgentID.Ownerless() })
	}
}

// Ownerless reports whether none of the assertion's signers is a key that anybody
// owns: it is nobody's voice.
func (a *Assertion) Ownerless() bool {
	for i := range a.Signatures {
		if !a.Signatures[i].AgentID.Ownerless() {
			return false
		}
	}
	return true
}
