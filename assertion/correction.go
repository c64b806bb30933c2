package assertion

import (
	"bytes"
	"fmt"
)

// MaxCorrected bounds the claims that one correction takes out of answers.
const MaxCorrected = 16

// Correction is a claim with the supersessions of the claims that it corrects: all of them take
// effect, or none does.
type Correction struct {
	Claim *Assertion
	// Supersessions are signed by themselves; each is by the claim, or a retraction.
	Supersessions []*Supersession
}

// Validate refuses supersessions that have nothing to do with the claim; those and the
// claim itself are validated apart. The error is an *Error with the code
// supersession_invalid.
func (c *Correction) Validate() error {
	fault := func(field, detail, fix string) error {
		return &Error{Code: CodeSupersessionInvalid, Field: field, Detail: detail, Fix: fix}
	}
	if n := len(c.Supersessions); n == 0 || n > MaxCorrected {
		return fault("supersessions", fmt.Sprintf("%d, not 1 to %d", n, MaxCorrected), "correct more in several requests")
	}
	hash := c.Claim.ContentHash()
	for i, s := range c.Supersessions {
		field := fmt.Sprintf("supersessions[%d]", i)
		switch {
		case s.By != nil && *s.By != hash:
			return fault(field+".by", "another claim than the one sent with it", "name the claim "+hash.String()+", or leave it out of this request")
		case !s.Type.Hides():
			return fault(field+".type", s.Type.String()+" does not remove the corrected claim", "use Replaces or Retracts")
		}
		for _, o := range c.Supersessions[:i] {
			if o.Superseded == s.Superseded {
				return fault(field+".superseded", "named twice", "name each claim once")
			}
		}
	}
	return nil
}

// Kind implements Entry.
func (*Correction) Kind() Kind { return KindCorrection }

// MarshalBinary returns the record, the array of the claim's record and those of the
// supersessions, each a byte string; the error is always nil.
func (c *Correction) MarshalBinary() ([]byte, error) {
	claim, err := c.Claim.MarshalBinary()
	if err != nil {
		return nil, err
	}
	b := appendBytes(appendArray(beginRecord(len(claim)+256*len(c.Supersessions)), 1+len(c.Supersessions)), claim)
	for _, s := range c.Supersessions {
		record, err := s.MarshalBinary()
		if err != nil {
			return nil, err
		}
		b = appendBytes(b, record)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (c *Correction) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	decoded := Correction{Claim: new(Assertion)}
	n := r.array(2, 1+MaxCorrected)
	claim := bytes.Clone(r.bytes())
	var records [][]byte
	for range n - 1 {
		records = append(records, bytes.Clone(r.bytes()))
	}
	if err := r.done(); err != nil {
		return err
	}
	if err := decoded.Claim.UnmarshalBinary(claim); err != nil {
		return err
	}
	for _, record := range records {
		s := new(Supersession)
		if err := s.UnmarshalBinary(record); err != nil {
			return err
		}
		decoded.Supersessions = append(decoded.Supersessions, s)
	}
	*c = decoded
	return nil
}
