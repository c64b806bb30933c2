package assertion

import "fmt"

// Tombstone is what remains of a signed entry after its erasure. Signatures are made over
// the hash, so they still verify.
type Tombstone struct {
	// Of is the kind that was erased: assertion, cosignature, vote, supersession or epoch.
	Of   string `json:"of"`
	Hash Hash   `json:"hash"`
	// Timestamp is the timestamp of the erased entry, in Unix seconds.
	Timestamp  uint64      `json:"timestamp"`
	Signatures []Signature `json:"signatures"`
	// Supersedes is what an erased epoch or supersession still supersedes after its text is gone.
	// The signature no longer proves it.
	Supersedes *Hash `json:"supersedes,omitempty"`
	// Type says how it supersedes: Replaces, Refines, Retracts or Restores. The signature no longer
	// proves it.
	Type SupersessionType `json:"type,omitzero"`
}

// TombstoneOf returns the tombstone of a vote, supersession or epoch, and nil for any other entry.
func TombstoneOf(e Entry) *Tombstone {
	signed := func(hash Hash, agent AgentID, signature SignatureBytes, at uint64) *Tombstone {
		return &Tombstone{Of: e.Kind().String(), Hash: hash, Timestamp: at,
			Signatures: []Signature{{AgentID: agent, Signature: signature, Timestamp: at, Version: SignatureV2}}}
	}
	var t *Tombstone
	switch e := e.(type) {
	case *Vote:
		t = signed(e.Hash(), e.AgentID, e.Signature, e.Timestamp)
	case *Supersession:
		t = signed(e.Hash(), e.AgentID, e.Signature, e.Timestamp)
		t.Supersedes, t.Type = &e.Superseded, e.Type
	case *Epoch:
		t = signed(e.Hash(), e.AgentID, e.Signature, e.Timestamp)
		t.Supersedes, t.Type = e.Supersedes, e.SupersessionType
	}
	return t
}

// Kind implements Entry.
func (*Tombstone) Kind() Kind { return KindTombstone }

// ErasedKind is the kind that Of names, 0 if it names none.
func (t *Tombstone) ErasedKind() Kind {
	kind, _ := ParseKind(t.Of)
	return kind
}

// StandIn returns the epoch or supersession that a valid tombstone keeps in effect, with
// its original hash and ErasedText for its text; nil if there is none.
func (t *Tombstone) StandIn() Entry {
	signer := t.Signatures[0]
	switch kind := t.ErasedKind(); {
	case kind == KindEpoch:
		return &Epoch{Name: ErasedText, Supersedes: t.Supersedes, SupersessionType: t.Type,
			AgentID: signer.AgentID, Timestamp: t.Timestamp, Signature: signer.Signature, ErasedHash: &t.Hash}
	case kind == KindSupersession && t.Supersedes != nil:
		return &Supersession{Superseded: *t.Supersedes, Type: t.Type, Reason: ErasedText,
			AgentID: signer.AgentID, Timestamp: t.Timestamp, Signature: signer.Signature, ErasedHash: &t.Hash}
	}
	return nil
}

// Validate checks that the fields fit the erased kind. The error is an *Error with the
// code invalid_field.
func (t *Tombstone) Validate() error {
	fault := func(field, detail string) error {
		return &Error{Code: CodeInvalidField, Field: field, Detail: detail, Fix: "use the tombstone as it was exported"}
	}
	signers, oldest, lastType := 1, uint8(SignatureV2), SupersessionType(0)
	switch t.ErasedKind() {
	case KindAssertion, KindCosignature:
		signers, oldest = MaxSignatures, SignatureV1
	case KindVote:
	case KindSupersession:
		lastType = Restores
	case KindEpoch:
		lastType = Retracts
	default:
		return fault("of", quoted(t.Of)+" leaves no tombstone")
	}
	if n := len(t.Signatures); n == 0 || n > signers {
		return fault("signatures", fmt.Sprintf("%d, not 1 to %d", n, signers))
	}
	for i := range t.Signatures {
		if version := t.Signatures[i].Version; version < oldest || version > SignatureV2 {
			return fault(fmt.Sprintf("signatures[%d].version", i), fmt.Sprintf("%d is not a version for this kind", version))
		}
	}
	if t.Type > lastType || (t.Type == 0) != (t.Supersedes == nil) {
		return fault("type", "it does not fit of and supersedes")
	}
	return nil
}

// Verify checks the signatures against the hash. It skips those of version 1, which signed
// the erased names, and those of keys that nobody owns, which never proved anything.
func (t *Tombstone) Verify() error {
	for i := range t.Signatures {
		s := &t.Signatures[i]
		if s.Version == SignatureV1 || s.AgentID.Ownerless() {
			continue
		}
		if err := verifyHash(&s.AgentID, t.Hash, &s.Signature); err != nil {
			return err
		}
	}
	return nil
}

// MarshalBinary returns the record, [of, hash, timestamp, [[agent, signature, timestamp,
// version], …], supersedes or null, type]; the error is always nil.
func (t *Tombstone) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(96+signatureRecord*len(t.Signatures)), 6)
	b = appendUint(appendBytes(appendText(b, t.Of), t.Hash[:]), t.Timestamp)
	b = appendArray(b, len(t.Signatures))
	for i := range t.Signatures {
		s := &t.Signatures[i]
		b = appendBytes(appendBytes(appendArray(b, 4), s.AgentID[:]), s.Signature[:])
		b = appendUint(appendUint(b, s.Timestamp), uint64(s.Version))
	}
	return appendUint(appendOptionalHash(b, t.Supersedes), uint64(t.Type)), nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (t *Tombstone) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	r.array(6, 6)
	decoded := Tombstone{Of: r.text()}
	r.fixed(decoded.Hash[:])
	decoded.Timestamp = r.uint()
	decoded.Signatures = make([]Signature, r.array(1, MaxSignatures))
	for i := range decoded.Signatures {
		s := &decoded.Signatures[i]
		r.array(4, 4)
		r.fixed(s.AgentID[:])
		r.fixed(s.Signature[:])
		s.Timestamp, s.Version = r.uint(), r.small(SignatureV2)
	}
	decoded.Supersedes, decoded.Type = r.optionalHash(), SupersessionType(r.small(uint8(Restores)))
	if err := r.done(); err != nil {
		return err
	}
	*t = decoded
	return nil
}
