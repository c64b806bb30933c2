package assertion

import (
	"bytes"
	"crypto/ed25519"
	"math/big"
	"slices"
	"testing"
)

// goodSignatures are made by two keys in turn.
func goodSignatures(count int) []signedMessage {
	var signed []signedMessage
	for i := range count {
		key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(i % 2)}, ed25519.SeedSize))
		message := []byte{byte(i), byte(i >> 8)}
		signed = append(signed, signedMessage{new(AgentOf(key)), message, (*SignatureBytes)(ed25519.Sign(key, message))})
	}
	return signed
}

func TestCoalescedBatchesNameTheBadSignature(t *testing.T) {
	for _, count := range []int{4, 100, 250} { // the library changes its algorithm at 190 terms
		signed := goodSignatures(count)
		if !hasFewSigners(signed) || !allValid(signed) {
			t.Fatalf("%d good signatures are not accepted as a coalesced batch", count)
		}
		signed[count-1].message = []byte("another")
		if bad := slices.Index(verifyAll(signed), false); bad != count-1 {
			t.Errorf("of %d signatures the last is bad, not number %d", count, bad)
		}
	}
}

func TestCoalescedBatchesNoticeEveryFlippedBit(t *testing.T) {
	signed := goodSignatures(4)
	for name, part := range map[string][]byte{
		"key": signed[2].agent[:], "message": signed[1].message, "signature": signed[3].signature[:],
	} {
		for bit := range 8 * len(part) {
			part[bit/8] ^= 1 << (bit % 8)
			if allValid(signed) {
				t.Errorf("bit %d of the %s makes no difference", bit, name)
			}
			part[bit/8] ^= 1 << (bit % 8)
		}
	}
}

func TestCoalescedBatchesRefuseErrorsThatCancelOut(t *testing.T) {
	order, _ := new(big.Int).SetString("1000000000000000000000000000000014def9dea2f79cd65812631a5cf5d3ed", 16)
	for name, offsets := range map[string]map[int]*big.Int{
		"within a key":       {0: big.NewInt(1), 2: big.NewInt(-1)},
		"between keys":       {0: big.NewInt(1), 1: big.NewInt(-1)},
		"s beyond the order": {3: order},
	} {
		signed := goodSignatures(4)
		for i, offset := range offsets {
			s := signed[i].signature[32:]
			slices.Reverse(s)
			new(big.Int).Add(new(big.Int).SetBytes(s), offset).FillBytes(s)
			slices.Reverse(s)
		}
		if allValid(signed) {
			t.Errorf("%s: accepted", name)
		}
	}
}

// Points of small order and encodings that are not canonical are where
// implementations of Ed25519 differ.
func TestCoalescedBatchesFollowZIP215(t *testing.T) {
	good, accepted := goodSignatures(1)[0], 0
	for _, key := range OwnerlessAgents() {
		for _, r := range OwnerlessAgents() {
			odd := signedMessage{&key, []byte("any"), new(SignatureBytes)}
			copy(odd.signature[:], r[:])
			want := verifySignature(odd.agent, odd.message, odd.signature)
			if got := allValid([]signedMessage{odd, good, odd}); got != want {
				t.Fatalf("key %s, R %s: %v in a batch, %v alone", key, r, got, want)
			}
			if want {
				accepted++
			}
		}
	}
	if accepted != 14*14 {
		t.Errorf("%d pairs are accepted, want those of the 14 encodings of small order", accepted)
	}
}
