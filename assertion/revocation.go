package assertion

import (
	"fmt"
	"math"
)

// revocationContext separates revocations from everything else that is hashed and signed.
const revocationContext = "stemedb 2026 revocation content v1"

// MaxVoids bounds the records that one revocation lists. A longer list is spread over several
// revocations that are otherwise alike.
const MaxVoids = 1000

// Revocation ends a signing key. One that the key has signed holds from its own place in the log,
// because a thief could sign it as well. One without a signature is an administrator's.
//
//schema:closed
type Revocation struct {
	AgentID AgentID `json:"agent_id"`
	// Timestamp is when the revocation was made, in Unix seconds. It has no say in what is void.
	Timestamp uint64         `json:"timestamp"`
	Signature SignatureBytes `json:"signature,omitzero"`
	// After is the point that an administrator has chosen: what the key signed behind it is void.
	After *LogPoint `json:"after,omitempty"`
	// Voids is set, though perhaps empty, if the revocation comes from an export or a backup. After
	// is then a point in another log, and this list says what is void instead.
	Voids []Voided `json:"voids,omitzero" constraint:"maxItems=MaxVoids"`
}

// LogPoint is a Position as a record holds it.
//
//schema:closed
type LogPoint struct {
	Index  uint64 `json:"index"`
	Offset uint16 `json:"offset"`
}

// Voided names a signature that is void, by the hash of its record and by its key.
//
//schema:closed
type Voided struct {
	Hash    Hash    `json:"hash"`
	AgentID AgentID `json:"agent_id"`
}

// Kind implements Entry.
func (*Revocation) Kind() Kind { return KindRevocation }

// DecodeRevocationJSON reads, as strictly as DecodeJSON, the JSON form of a revocation that a key
// makes itself.
func DecodeRevocationJSON(b []byte) (*Revocation, error) {
	v := new(Revocation)
	return v, decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a key's own revocation", []jsonField{
			{"agent_id", true, readText(&v.AgentID)},
			{"timestamp", true, readUint(&v.Timestamp)},
			{"signature", false, readText(&v.Signature)},
		})
	})
}

// Signed reports whether the key has revoked itself.
func (v *Revocation) Signed() bool { return v.Signature != SignatureBytes{} }

// Validate checks that the fields fit who has made the revocation. The error is an *Error with the
// code key_change_invalid.
func (v *Revocation) Validate() error {
	switch {
	case v.Signed() && (v.After != nil || v.Voids != nil):
		return &Error{Code: CodeKeyChangeInvalid, Field: "after", Detail: "a key can revoke itself only from now on", Fix: "ask an administrator to choose an earlier point"}
	case v.Voids != nil && v.After == nil, len(v.Voids) > MaxVoids:
		return &Error{Code: CodeKeyChangeInvalid, Field: "voids",
			Detail: fmt.Sprintf("a list needs its point, and has at most %d records", MaxVoids), Fix: "use the revocation as it was exported"}
	}
	return checkOwned(v.AgentID, "agent_id")
}

// CheckTimestamp refuses a timestamp more than MaxFutureSeconds after now.
func (v *Revocation) CheckTimestamp(now uint64) error { return checkTimestamp(v.Timestamp, now) }

// ContentBytes returns the deterministic CBOR array [agent, timestamp].
func (v *Revocation) ContentBytes() []byte {
	return appendUint(appendBytes(appendArray(make([]byte, 0, 48), 2), v.AgentID[:]), v.Timestamp)
}

// Hash returns what a key signs to revoke itself.
func (v *Revocation) Hash() Hash { return hashContent(revocationContext, v.ContentBytes()) }

// Sign makes key the one that is revoked, and signs.
func (v *Revocation) Sign(key PrivateKey) {
	v.AgentID = AgentOf(key)
	v.Signature = signHash(key, v.Hash())
}

// Verify checks the signature of a revocation that is Signed, as Endorsement.Verify does.
func (v *Revocation) Verify() error {
	if !v.Signed() {
		return nil
	}
	return verifyHash(&v.AgentID, v.Hash(), &v.Signature)
}

// MarshalBinary returns the record: [agent, timestamp, signature], followed in the same array by
// [index, offset] and by [[hash, agent], …] if there are a point and a list. The error is always nil.
func (v *Revocation) MarshalBinary() ([]byte, error) {
	fields := 3
	if v.After != nil {
		fields++
		if v.Voids != nil {
			fields++
		}
	}
	b := appendBytes(appendArray(beginRecord(128+70*len(v.Voids)), fields), v.AgentID[:])
	b = appendBytes(appendUint(b, v.Timestamp), v.Signature[:])
	if fields > 3 {
		b = appendUint(appendUint(appendArray(b, 2), v.After.Index), uint64(v.After.Offset))
	}
	if fields > 4 {
		b = appendArray(b, len(v.Voids))
		for i := range v.Voids {
			b = appendBytes(appendBytes(appendArray(b, 2), v.Voids[i].Hash[:]), v.Voids[i].AgentID[:])
		}
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes; the error is
// an *Error with the code record_invalid.
func (v *Revocation) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	var d Revocation
	fields := r.array(3, 5)
	r.fixed(d.AgentID[:])
	d.Timestamp = r.uint()
	r.fixed(d.Signature[:])
	if fields > 3 {
		r.array(2, 2)
		index, offset := r.uint(), r.uint()
		if offset > math.MaxUint16 {
			r.fail("an offset of %d", offset)
		}
		d.After = &LogPoint{index, uint16(offset)}
	}
	if fields > 4 {
		d.Voids = make([]Voided, r.array(0, MaxVoids))
		for i := range d.Voids {
			r.array(2, 2)
			r.fixed(d.Voids[i].Hash[:])
			r.fixed(d.Voids[i].AgentID[:])
		}
	}
	if err := r.done(); err != nil {
		return err
	}
	*v = d
	return nil
}
