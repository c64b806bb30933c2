package proof

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Format is the cluster version from which on a cluster keeps the tree.
const Format uint16 = 5

const (
	leafVersion = 1
	leafBytes   = 1 + 8 + 2 + 8 + 1 + 3*len(assertion.Hash{})
)

// Leaf is what the tree holds of a record.
type Leaf struct {
	Commit assertion.Commit
	Kind   assertion.Kind
	// Entry is the hash by which erasures name the record.
	Entry assertion.Hash
	// Claim is the claim whose erasure takes the record with it, zero if there is none.
	Claim assertion.Hash
	// Body is the hash of the record's salt, authority and bytes.
	Body assertion.Hash
}

// Record is one stored record: a claim with its first signatures, a cosignature, or any other entry.
type Record struct {
	Commit    assertion.Commit
	Kind      assertion.Kind
	Authority string
	// Salt keeps those who see only the hash of the leaf from confirming a guess of the record.
	Salt []byte
	// Bytes is the binary form of the entry.
	Bytes []byte
}

// ClaimLeaf is the leaf of a record that holds the claim with a hash, or a cosignature of it.
func (r *Record) ClaimLeaf(claim assertion.Hash) Leaf {
	return Leaf{Commit: r.Commit, Kind: r.Kind, Entry: claim, Claim: claim, Body: r.body()}
}

// EntryLeaf is the leaf of a record that holds e, which is neither a claim nor a cosignature.
func (r *Record) EntryLeaf(e assertion.Entry) (leaf Leaf, err error) {
	leaf = Leaf{Commit: r.Commit, Kind: r.Kind, Body: r.body()}
	leaf.Entry, err = assertion.EntryHash(e)
	if t, ok := e.(*assertion.Tombstone); ok {
		e = t.StandIn()
	}
	switch e := e.(type) {
	case *assertion.Vote:
		leaf.Claim = e.AssertionHash
	case *assertion.Supersession:
		leaf.Claim = e.Superseded
	case *assertion.QuarantineReview:
		leaf.Claim = e.Claim
	}
	return leaf, err
}

// Leaf decodes the record, and returns its leaf and the entry that it holds.
func (r *Record) Leaf() (Leaf, assertion.Entry, error) {
	if r.Kind == assertion.KindAssertion || r.Kind == assertion.KindCosignature {
		claim, hash, err := assertion.DecodeRecord(r.Bytes)
		return r.ClaimLeaf(hash), claim, err
	}
	e, err := assertion.DecodeEntry(r.Kind, r.Bytes)
	if err != nil {
		return Leaf{}, nil, err
	}
	leaf, err := r.EntryLeaf(e)
	return leaf, e, err
}

func (r *Record) body() (sum assertion.Hash) {
	var space [64]byte
	head := append(binary.AppendUvarint(space[:0], uint64(len(r.Salt))), r.Salt...)
	head = append(binary.AppendUvarint(head, uint64(len(r.Authority))), r.Authority...)
	h := sha256.New()
	h.Write(head)
	h.Write(r.Bytes)
	h.Sum(sum[:0])
	return sum
}

// Append appends the data of the leaf.
func (l *Leaf) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(append(b, leafVersion), l.Commit.Index)
	b = binary.BigEndian.AppendUint16(b, l.Commit.Offset)
	b = append(binary.BigEndian.AppendUint64(b, l.Commit.At), byte(l.Kind))
	return append(append(append(b, l.Entry[:]...), l.Claim[:]...), l.Body[:]...)
}

// Hash is the leaf hash of RFC 6962: SHA-256 of a zero byte and the data.
func (l *Leaf) Hash() assertion.Hash {
	var space [1 + leafBytes]byte
	return sha256.Sum256(l.Append(space[:1]))
}

// ParseLeaf is the inverse of Leaf.Append.
func ParseLeaf(b []byte) (Leaf, error) {
	if len(b) != leafBytes || b[0] != leafVersion {
		return Leaf{}, fmt.Errorf("%w: a leaf of %d bytes has no known form", ErrInvalid, len(b))
	}
	position := assertion.Position{Index: binary.BigEndian.Uint64(b[1:]), Offset: binary.BigEndian.Uint16(b[9:])}
	return Leaf{
		Commit: assertion.Commit{Position: position, At: binary.BigEndian.Uint64(b[11:])}, Kind: assertion.Kind(b[19]),
		Entry: assertion.Hash(b[20:]), Claim: assertion.Hash(b[52:]), Body: assertion.Hash(b[84:]),
	}, nil
}
