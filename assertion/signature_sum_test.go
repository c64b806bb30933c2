package assertion

import (
	"slices"
	"testing"

	"github.com/oasisprotocol/curve25519-voi/curve/scalar"
	"pgregory.net/rapid"
)

// messagesOf returns n good signatures, of so many keys.
func messagesOf(n, keys int) (batch []signedMessage) {
	for i := range n {
		a := unsignedClaim(byte(i))
		a.Sign(testKey(byte(i%keys)), 1)
		batch = append(batch, signedMessage{&a.Signatures[0], a.messageOf(SignatureV2)})
	}
	return batch
}

// The library would hide a sum that never holds, since it judges the batch afterwards.
func TestTheSumHoldsExactlyIfEachSignatureDoes(t *testing.T) {
	good, points := messagesOf(200, 3), smallOrderPoints()
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.SampledFrom([]int{1, 2, 5, 12, 40, 200}).Draw(t, "size") // the last is multiplied by another method
		batch, at := slices.Clone(good[:size]), rapid.IntRange(0, size-1).Draw(t, "at")
		odd := *batch[at].Signature
		batch[at].Signature = &odd
		bit := rapid.IntRange(0, 511).Draw(t, "bit")
		switch rapid.SampledFrom([]string{"none", "signature", "key", "other key", "message", "small order"}).Draw(t, "change") {
		case "signature":
			odd.Signature[bit/8] ^= 1 << (bit % 8)
		case "key":
			odd.AgentID[bit/8%32] ^= 1 << (bit % 8)
		case "other key":
			odd.AgentID = good[(at+1)%3].AgentID
		case "message":
			batch[at].message = good[(at+3)%len(good)].message
		case "small order":
			odd = Signature{}
			_ = odd.AgentID.UnmarshalText([]byte(points[bit%len(points)]))
			var r Hash
			_ = r.UnmarshalText([]byte(points[bit/len(points)%len(points)]))
			copy(odd.Signature[:], r[:])
		}
		if got, want := sumHolds(batch), verifySignature(&odd.AgentID, batch[at].message, &odd.Signature); got != want {
			t.Fatalf("the sum holds: %v, the signature alone: %v", got, want)
		}
	})
}

func TestTheSumHoldsForPointsOfMixedOrder(t *testing.T) {
	hash := unsignedClaim(1).ContentHash()
	inKey, inCommitment := mixedOrderSignature(t, hash, true), mixedOrderSignature(t, hash, false)
	for range 16 { // a weight that is a multiple of 8 would hide a missing cofactor
		if !sumHolds(append(messagesOf(2, 1), signedMessage{&inKey, hash[:]}, signedMessage{&inCommitment, hash[:]})) {
			t.Fatal("the sum does not hold")
		}
	}
}

// Without a weight of its own for each signature, these two errors would add up to nothing.
func TestErrorsOfOneKeyDoNotCancelOut(t *testing.T) {
	batch := messagesOf(8, 1)
	for i, by := range []*scalar.Scalar{scalar.One(), scalar.New().Neg(scalar.One())} {
		response := batch[i].Signature.Signature[32:]
		s, err := scalar.NewFromCanonicalBytes(response)
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Add(s, by).ToBytes(response); err != nil {
			t.Fatal(err)
		}
	}
	if sumHolds(batch) {
		t.Error("the sum holds")
	}
}

func TestOnlyBatchesWithFewKeysAreSummed(t *testing.T) {
	for _, c := range []struct {
		signatures, keys int
		want             bool
	}{{3, 1, false}, {4, 1, true}, {11, 3, false}, {12, 3, true}, {16, 16, false}} {
		if got := hasFewKeys(messagesOf(c.signatures, c.keys)); got != c.want {
			t.Errorf("%d signatures of %d keys: %v", c.signatures, c.keys, got)
		}
	}
}

func BenchmarkBatchOfOneKey(b *testing.B) {
	claims := make([]*Assertion, 100)
	for i := range claims {
		claims[i] = unsignedClaim(byte(i))
		claims[i].Sign(testKey(1), 1)
	}
	for b.Loop() {
		VerifyBatch(claims, VerifyOptions{})
	}
}
