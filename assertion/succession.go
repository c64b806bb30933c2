package assertion

// successionContext separates successions from everything else that is hashed and signed.
const successionContext = "stemedb 2026 succession content v1"

// KeyHistoryFormat is the cluster version from which on the log may hold successions and revocations.
const KeyHistoryFormat uint16 = 5

// Succession names the signing key that takes the place of another. The successor inherits the
// name, the trust and the right to correct earlier claims, and the two keys are one voice. Both keys
// sign it. One without signatures is an administrator's.
//
//schema:closed
type Succession struct {
	// AgentID is the old key, and Successor the new one.
	AgentID   AgentID `json:"agent_id"`
	Successor AgentID `json:"successor"`
	// Timestamp is when the succession was made, in Unix seconds.
	Timestamp uint64 `json:"timestamp"`
	// Signature is by the old key, and SuccessorSignature by the new one.
	Signature          SignatureBytes `json:"signature,omitzero"`
	SuccessorSignature SignatureBytes `json:"successor_signature,omitzero"`
}

// Kind implements Entry.
func (*Succession) Kind() Kind { return KindSuccession }

// DecodeSuccessionJSON reads the JSON form as strictly as DecodeJSON.
func DecodeSuccessionJSON(b []byte) (*Succession, error) {
	s := new(Succession)
	return s, decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a succession", []jsonField{
			{"agent_id", true, readText(&s.AgentID)},
			{"successor", true, readText(&s.Successor)},
			{"timestamp", true, readUint(&s.Timestamp)},
			{"signature", false, readText(&s.Signature)},
			{"successor_signature", false, readText(&s.SuccessorSignature)},
		})
	})
}

// Signed reports whether the keys have made the succession, and not an administrator.
func (s *Succession) Signed() bool {
	return s.Signature != SignatureBytes{} || s.SuccessorSignature != SignatureBytes{}
}

// Validate wants two different keys that somebody owns. The error is an *Error with the code
// key_change_invalid.
func (s *Succession) Validate() error {
	if s.AgentID == s.Successor {
		return &Error{Code: CodeKeyChangeInvalid, Field: "successor", Detail: "a key cannot succeed itself", Fix: "make a new signing key"}
	}
	if err := checkOwned(s.AgentID, "agent_id"); err != nil {
		return err
	}
	return checkOwned(s.Successor, "successor")
}

func checkOwned(key AgentID, field string) error {
	if key.Owned() {
		return nil
	}
	return &Error{Code: CodeKeyChangeInvalid, Field: field, Detail: "no public key that anyone owns", Fix: "name an agent's Ed25519 public key"}
}

// CheckTimestamp refuses a timestamp more than MaxFutureSeconds after now.
func (s *Succession) CheckTimestamp(now uint64) error { return checkTimestamp(s.Timestamp, now) }

// ContentBytes returns the deterministic CBOR array [agent, successor, timestamp].
func (s *Succession) ContentBytes() []byte {
	b := appendBytes(appendArray(make([]byte, 0, 80), 3), s.AgentID[:])
	return appendUint(appendBytes(b, s.Successor[:]), s.Timestamp)
}

// Hash returns the identity of the succession.
func (s *Succession) Hash() Hash { return hashContent(successionContext, s.ContentBytes()) }

// Sign names the two keys and signs with both.
func (s *Succession) Sign(old, successor PrivateKey) {
	s.AgentID, s.Successor = AgentOf(old), AgentOf(successor)
	s.Signature, s.SuccessorSignature = signHash(old, s.Hash()), signHash(successor, s.Hash())
}

// Verify checks both signatures of a succession that is Signed, as Endorsement.Verify does.
func (s *Succession) Verify() error {
	if !s.Signed() {
		return nil
	}
	if err := verifyHash(&s.AgentID, s.Hash(), &s.Signature); err != nil {
		return err
	}
	if verifyHash(&s.Successor, s.Hash(), &s.SuccessorSignature) != nil {
		return &Error{Code: CodeSignatureInvalid, Field: "successor_signature",
			Detail: "not a signature of the successor over this content", Fix: "sign the same hash with both keys (docs/reference/signing.md)"}
	}
	return nil
}

// MarshalBinary returns the record, [agent, successor, timestamp, signature, successor's signature].
// The error is always nil.
func (s *Succession) MarshalBinary() ([]byte, error) {
	b := appendBytes(appendBytes(appendArray(beginRecord(224), 5), s.AgentID[:]), s.Successor[:])
	return appendBytes(appendBytes(appendUint(b, s.Timestamp), s.Signature[:]), s.SuccessorSignature[:]), nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes; the error is
// an *Error with the code record_invalid.
func (s *Succession) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	var d Succession
	r.array(5, 5)
	r.fixed(d.AgentID[:])
	r.fixed(d.Successor[:])
	d.Timestamp = r.uint()
	r.fixed(d.Signature[:])
	r.fixed(d.SuccessorSignature[:])
	if err := r.done(); err != nil {
		return err
	}
	*s = d
	return nil
}
