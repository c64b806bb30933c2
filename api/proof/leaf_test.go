package proof_test

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/transparency-dev/merkle/rfc6962"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// record is an entry as it is stored at a log index.
func record(t *testing.T, index uint64, e assertion.Entry) *proof.Record {
	t.Helper()
	binary, err := e.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	commit := assertion.Commit{Position: assertion.Position{Index: index}, At: 1_800_000_000 + index}
	return &proof.Record{Commit: commit, Kind: e.Kind(), Authority: "ops", Salt: []byte("salt"), Bytes: binary}
}

func leafOf(t *testing.T, r *proof.Record) proof.Leaf {
	t.Helper()
	leaf, _, err := r.Leaf()
	if err != nil {
		t.Fatal(err)
	}
	return leaf
}

func entryHash(t *testing.T, e assertion.Entry) assertion.Hash {
	t.Helper()
	hash, err := assertion.EntryHash(e)
	if err != nil {
		t.Fatal(err)
	}
	return hash
}

// The layout is the one in docs/reference/signing.md, which programs in other languages rely on.
func TestTheBytesOfALeaf(t *testing.T) {
	r := proof.Record{
		Commit: assertion.Commit{Position: assertion.Position{Index: 0x0102, Offset: 0x0304}, At: 0x0506}, Kind: assertion.KindAssertion,
		Authority: "ops", Salt: []byte("salt"), Bytes: []byte("the record"),
	}
	leaf := r.ClaimLeaf(assertion.Hash{0xc1})
	leaf.Entry[0] = 0xe1
	body, zeros := sha256.Sum256([]byte("\x04salt\x03opsthe record")), strings.Repeat("00", 31)
	want := "01" + "0000000000000102" + "0304" + "0000000000000506" + "01" + "e1" + zeros + "c1" + zeros + hex.EncodeToString(body[:])
	data := leaf.Append(nil)
	if got := hex.EncodeToString(data); got != want {
		t.Errorf("the leaf is\n%s, want\n%s", got, want)
	}
	if got, want := leaf.Hash(), assertion.Hash(rfc6962.DefaultHasher.HashLeaf(data)); got != want {
		t.Errorf("its hash is %s, want %s", got, want)
	}
	if parsed, err := proof.ParseLeaf(data); err != nil || parsed != leaf {
		t.Errorf("it is read as %+v, %v", parsed, err)
	}
	for name, data := range map[string][]byte{
		"empty": nil, "too short": data[:len(data)-1], "too long": append(slices.Clone(data), 0), "another version": append([]byte{2}, data[1:]...),
	} {
		if _, err := proof.ParseLeaf(data); !errors.Is(err, proof.ErrInvalid) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestALeafNamesTheClaimThatItIsErasedWith(t *testing.T) {
	claim := claimtest.Claim(1)
	hash := claim.ContentHash()
	vote := &assertion.Vote{AssertionHash: hash, Weight: 1, Timestamp: 1}
	retraction := &assertion.Supersession{Superseded: hash, Type: assertion.Retracts, Reason: "wrong", Timestamp: 1}
	review := &assertion.QuarantineReview{Claim: hash, Reviewer: "ops", Reason: "spam"}
	tombstone := &assertion.Tombstone{Of: "supersession", Hash: retraction.Hash(), Timestamp: 1, Signatures: claim.Signatures, Supersedes: &hash, Type: assertion.Retracts}
	alias := &assertion.Alias{Name: "a", Canonical: "b"}
	for _, c := range []struct {
		stored       assertion.Entry
		entry, claim assertion.Hash
	}{
		{claim, hash, hash},
		{&assertion.Cosignature{Assertion: claim, Hash: hash}, hash, hash},
		{vote, vote.Hash(), hash},
		{retraction, retraction.Hash(), hash},
		{review, entryHash(t, review), hash},
		{tombstone, entryHash(t, tombstone), hash},
		{alias, entryHash(t, alias), assertion.Hash{}},
	} {
		r := record(t, 7, c.stored)
		want := proof.Leaf{Commit: r.Commit, Kind: r.Kind, Entry: c.entry, Claim: c.claim, Body: sha256.Sum256(append([]byte("\x04salt\x03ops"), r.Bytes...))}
		if got := leafOf(t, r); got != want {
			t.Errorf("the leaf of a %s is %+v, want %+v", r.Kind, got, want)
		}
		r.Bytes = r.Bytes[:len(r.Bytes)-1]
		if _, _, err := r.Leaf(); err == nil {
			t.Errorf("a %s that is cut short has a leaf", r.Kind)
		}
	}
}
