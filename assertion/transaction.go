package assertion

import (
	"bytes"
	"math"
)

// transactionFormat is the cluster version from which on the log may hold a Transaction.
const transactionFormat uint16 = 9

// Transaction is the claims of a conditional write. All of them are stored or none, and only if nothing
// has changed what their signers say for their sources on their questions.
//
// It exists in the log's commands only. What is stored are ordinary claims.
type Transaction struct {
	Claims []*Assertion
	// Admissions is parallel to Claims.
	Admissions []Admission
	// Checked is the log index up to which the proposing node has found no such change.
	Checked uint64
	// Scope is the prefix of the subjects whose aliases the author can see.
	Scope string
}

// Kind implements Entry.
func (*Transaction) Kind() Kind { return KindTransaction }

// MarshalBinary returns the record, [checked, scope, [claim, …]]. Each claim is a byte string with the record
// of an Admitted.
func (t *Transaction) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(512*len(t.Claims)), 3)
	b = appendUint(b, t.Checked)
	b = appendText(b, t.Scope)
	b = appendArray(b, len(t.Claims))
	for i, claim := range t.Claims {
		record, err := (&Admitted{Entry: claim, Admission: t.Admissions[i]}).MarshalBinary()
		if err != nil {
			return nil, err
		}
		b = appendBytes(b, record)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (t *Transaction) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}

	var decoded Transaction
	var records [][]byte
	r.array(3, 3)
	decoded.Checked = r.uint()
	decoded.Scope = r.text()
	for range r.array(1, math.MaxUint16) {
		records = append(records, bytes.Clone(r.bytes()))
	}
	if err := r.done(); err != nil {
		return err
	}

	for _, record := range records {
		admission, entry, err := decodeAdmitted(record)
		if err != nil {
			return err
		}
		if Kind(entry[0]) != KindAssertion {
			return &Error{Code: CodeRecordInvalid, Detail: "a transaction with an entry that is no claim"}
		}

		claim := new(Assertion)
		if err := claim.UnmarshalBinary(entry[1:]); err != nil {
			return err
		}
		decoded.Claims = append(decoded.Claims, claim)
		decoded.Admissions = append(decoded.Admissions, admission)
	}
	*t = decoded
	return nil
}
