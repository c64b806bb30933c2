package assertion

import (
	"crypto/rand"
	"crypto/sha512"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

const (
	// minSignaturesPerKey is how many signatures the keys of a batch must have on average for
	// sumHolds to be faster than the library, which has the points of known keys in a cache.
	minSignaturesPerKey = 4
	// weightBytes is the size of the random weights. A bad signature passes with a chance of 2^-128.
	weightBytes = 16
)

// signedMessage is a signature with the bytes that it covers.
type signedMessage struct {
	*Signature
	message []byte
}

// hasFewKeys reports whether sumHolds pays for a batch.
func hasFewKeys(batch []signedMessage) bool {
	keys := map[AgentID]bool{}
	for _, s := range batch {
		keys[s.AgentID] = true
		if len(keys)*minSignaturesPerKey > len(batch) {
			return false
		}
	}
	return true
}

// sumHolds reports whether all signatures are good, by the batch equation of ZIP 215:
//
//	[8]( Σ [z]R + Σ [z·k]A − [Σ z·S]B ) = 0, with k = SHA-512(R, A, message) and a random z for each signature.
//
// It differs from the library's batch only in adding up the factors of each key A before it
// multiplies. That leaves a third of the multiplication for a load, whose claims share their key.
func sumHolds(batch []signedMessage) bool {
	weights := make([]byte, weightBytes*len(batch))
	_, _ = rand.Read(weights) // never fails
	var ofBase scalar.Scalar
	ofKeys := map[AgentID]*scalar.Scalar{}
	factors := append(make([]*scalar.Scalar, 0, len(batch)+2), &ofBase)
	points := append(make([]*curve.EdwardsPoint, 0, len(batch)+2), curve.ED25519_BASEPOINT_POINT)
	zs, rs := make([]scalar.Scalar, len(batch)), make([]curve.EdwardsPoint, len(batch))
	var hashed []byte
	for i, signed := range batch {
		r, z := signed.Signature.Signature[:32], &zs[i]
		var s, k scalar.Scalar
		if _, err := s.SetCanonicalBytes(signed.Signature.Signature[32:]); err != nil || !decodePoint(&rs[i], r) {
			return false
		}
		ofKey := ofKeys[signed.AgentID]
		if ofKey == nil {
			key := new(curve.EdwardsPoint)
			if !decodePoint(key, signed.AgentID[:]) {
				return false
			}
			ofKey = scalar.New()
			ofKeys[signed.AgentID], factors, points = ofKey, append(factors, ofKey), append(points, key)
		}
		var weight [scalar.ScalarSize]byte
		copy(weight[:weightBytes], weights[i*weightBytes:])
		hashed = append(append(append(hashed[:0], r...), signed.AgentID[:]...), signed.message...)
		digest := sha512.Sum512(hashed)
		_, _ = z.SetBits(weight[:]) // these two fail only for another length
		_, _ = k.SetBytesModOrderWide(digest[:])
		ofKey.Add(ofKey, k.Mul(&k, z))
		ofBase.Sub(&ofBase, s.Mul(&s, z))
		factors, points = append(factors, z), append(points, &rs[i])
	}
	return new(curve.EdwardsPoint).MultiscalarMulVartime(factors, points).IsSmallOrder()
}

// decodePoint accepts every encoding of a point, also one that is not canonical.
func decodePoint(p *curve.EdwardsPoint, encoded []byte) bool {
	_, err := p.SetCompressedY((*curve.CompressedEdwardsY)(encoded))
	return err == nil
}
