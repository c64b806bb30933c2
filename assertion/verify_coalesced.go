package assertion

import (
	"crypto/rand"
	"crypto/sha512"

	"github.com/oasisprotocol/curve25519-voi/curve"
	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
)

// hasFewSigners reports whether allValid is cheaper than the library's batch, which
// has a term for the key of each signature but finds the keys in its cache.
func hasFewSigners(signed []signedMessage) bool {
	signers := map[AgentID]bool{}
	for _, s := range signed {
		signers[*s.agent] = true
	}
	return 2*len(signers) <= len(signed)
}

// weightBytes is the size of the random weights: a batch with a bad signature
// passes with a probability of 2^-128.
const weightBytes = 16

// allValid reports whether every signature (R, s) by a key A is good under ZIP 215.
// It checks the usual batch equation
//
//	8·(Σ z·R + Σ z·k·A − (Σ z·s)·B) = 0
//
// with k = SHA-512(R ‖ A ‖ message) and a random weight z for each signature.
// Unlike the library, it coalesces the terms of each key into one.
func allValid(signed []signedMessage) bool {
	random := make([]byte, weightBytes*len(signed))
	_, _ = rand.Read(random) // never fails, by its contract

	base := scalar.New()
	sum := pointSum{[]*scalar.Scalar{base}, []*curve.EdwardsPoint{curve.ED25519_BASEPOINT_POINT}}
	ofKey := map[AgentID]*scalar.Scalar{}
	var hashed []byte
	for i, one := range signed {
		encodedR, encodedS := one.signature[:32], one.signature[32:]
		if ofKey[*one.agent] == nil {
			ofKey[*one.agent] = sum.addTerm(one.agent[:])
		}
		key, z := ofKey[*one.agent], sum.addTerm(encodedR)
		if key == nil || z == nil {
			return false
		}
		var weight [scalar.ScalarSize]byte
		copy(weight[:weightBytes], random[weightBytes*i:])
		hashed = append(append(append(hashed[:0], encodedR...), one.agent[:]...), one.message...)
		digest := sha512.Sum512(hashed)

		var s, k scalar.Scalar
		_, errS := s.SetCanonicalBytes(encodedS)
		_, errK := k.SetBytesModOrderWide(digest[:])
		_, errZ := z.SetBits(weight[:])
		if errS != nil || errK != nil || errZ != nil {
			return false
		}
		key.Add(key, k.Mul(z, &k))
		base.Sub(base, s.Mul(z, &s))
	}
	return curve.NewEdwardsPoint().MultiscalarMulVartime(sum.coefficients, sum.points).IsSmallOrder()
}

// pointSum is a sum of multiples of points.
type pointSum struct {
	coefficients []*scalar.Scalar
	points       []*curve.EdwardsPoint
}

// addTerm adds an encoded point and returns its coefficient, which starts at zero.
// It returns nil if the bytes are no point of the curve.
func (p *pointSum) addTerm(encoded []byte) *scalar.Scalar {
	var term struct {
		coefficient scalar.Scalar
		point       curve.EdwardsPoint
	}
	if _, err := term.point.SetCompressedY((*curve.CompressedEdwardsY)(encoded)); err != nil {
		return nil
	}
	p.coefficients, p.points = append(p.coefficients, &term.coefficient), append(p.points, &term.point)
	return &term.coefficient
}
