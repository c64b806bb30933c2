package assertion

import (
	"fmt"
	"strings"
)

// maxEvidence bounds the claims that a settlement names.
const maxEvidence = 32

// Settlement is an administrator's decision on a question. Answers show it first, but it changes
// none of them. The newest decision on a question counts.
//
//schema:closed
type Settlement struct {
	Subject   string `json:"subject" constraint:"name"`
	Predicate string `json:"predicate" constraint:"name"`
	// Value is the answer that settles the question. A decision without a value reopens the
	// question.
	Value *ObjectValue `json:"value,omitempty"`
	// Reason is an explanation for people: UTF-8 in NFC without NUL, at most MaxReasonBytes bytes.
	Reason string `json:"reason" constraint:"minLength=1"`
	// Evidence are the claims that the decision rests on.
	Evidence []Hash `json:"evidence,omitempty" constraint:"maxItems=32"`
	// By is who settled the question, as the administrator writes it; nothing proves it. The API
	// key that stored the decision is the authority of its entry in the log.
	By string `json:"by,omitempty"`
}

// restoredMark follows the reason of a decision that an undo has brought back. The reason says this
// rather than a field, so that nodes of every version, exports and backups carry it.
const restoredMark = " (restored: "

// RestoredReason is the reason with which an undo stores an earlier decision again.
func RestoredReason(earlier, undo string) string { return earlier + restoredMark + undo + ")" }

// Restored reports whether the reason is one that RestoredReason makes.
func (s *Settlement) Restored() bool { return strings.Contains(s.Reason, restoredMark) }

// Restores reports whether s is what an undo stores to bring back an earlier decision.
func (s *Settlement) Restores(earlier *Settlement) bool {
	return s.Value != nil && earlier.Value != nil && *s.Value == *earlier.Value && strings.HasPrefix(s.Reason, earlier.Reason+restoredMark)
}

// DecodeSettlementJSON reads the JSON form as strictly as DecodeJSON and normalises
// it. subject, predicate and reason must be there.
func DecodeSettlementJSON(b []byte) (*Settlement, error) {
	s := new(Settlement)
	err := decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a settlement", append(s.questionFields(), reasonFields(&s.Reason, &s.By)...))
	})
	if err != nil {
		return nil, err
	}
	return s, s.Normalize()
}

// questionFields say what is decided, and reasonFields why and by whom.
func (s *Settlement) questionFields() []jsonField {
	return []jsonField{
		{"subject", true, readString(&s.Subject)},
		{"predicate", true, readString(&s.Predicate)},
		{"value", false, func(r *jsonReader) error {
			s.Value = new(ObjectValue)
			return s.Value.readJSON(r)
		}},
		{"evidence", false, func(r *jsonReader) error {
			return r.array(func(i int) error {
				var h Hash
				if err := readText(&h)(r); err != nil {
					return inField(fmt.Sprintf("[%d]", i), err)
				}
				s.Evidence = append(s.Evidence, h)
				return nil
			})
		}},
	}
}

func reasonFields(reason, by *string) []jsonField {
	return []jsonField{{"reason", true, readString(reason)}, {"by", false, readString(by)}}
}

// asClaim is a claim with the question and the value, whose rules they share.
func (s *Settlement) asClaim() *Assertion {
	a := &Assertion{Subject: s.Subject, Predicate: s.Predicate, Object: Boolean(false), SourceClass: Anecdotal}
	if s.Value != nil {
		a.Object = *s.Value
	}
	return a
}

// Normalize brings texts to NFC and question and value to the form that claims have.
func (s *Settlement) Normalize() (err error) {
	a := s.asClaim()
	if err := a.Normalize(); err != nil {
		return err
	}
	s.Subject, s.Predicate = a.Subject, a.Predicate
	if s.Value != nil {
		s.Value = &a.Object
	}
	if s.Reason, err = normalText(s.Reason, CodeInvalidField, "reason"); err != nil {
		return err
	}
	s.By, err = normalText(s.By, CodeInvalidField, "by")
	return err
}

// Validate checks a normalised settlement against the rules of its fields. Question and value
// have the codes of claims, the rest invalid_field.
func (s *Settlement) Validate() error {
	if err := s.asClaim().Validate(); err != nil {
		return err
	}
	fault := func(field, detail, fix string) error {
		return &Error{Code: CodeInvalidField, Field: field, Detail: detail, Fix: fix}
	}
	switch {
	case s.Reason == "":
		return fault("reason", "empty", "say why, for those who read the answer")
	case len(s.Reason) > MaxReasonBytes:
		return fault("reason", fmt.Sprintf("%d bytes in NFC, more than %d", len(s.Reason), MaxReasonBytes), "shorten it")
	case len(s.By) > MaxNameBytes:
		return fault("by", fmt.Sprintf("%d bytes in NFC, more than %d", len(s.By), MaxNameBytes), "shorten it")
	case len(s.Evidence) > maxEvidence:
		return fault("evidence", fmt.Sprintf("%d claims, more than %d", len(s.Evidence), maxEvidence), "name the claims that the decision rests on")
	}
	if err := checkText(s.Reason, CodeInvalidField, "reason"); err != nil {
		return err
	}
	return checkText(s.By, CodeInvalidField, "by")
}

// MarshalBinary returns the record, [subject, predicate, canonical value or null,
// reason, evidence, by]; the error is always nil.
func (s *Settlement) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(128+len(s.Subject)+len(s.Predicate)+len(s.Reason)+len(s.By)+34*len(s.Evidence)), 6)
	b = appendText(appendText(b, s.Subject), s.Predicate)
	if s.Value == nil {
		b = append(b, cborNull)
	} else {
		b = s.Value.appendCanonical(b)
	}
	b = appendArray(appendText(b, s.Reason), len(s.Evidence))
	for i := range s.Evidence {
		b = appendBytes(b, s.Evidence[i][:])
	}
	return appendText(b, s.By), nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (s *Settlement) UnmarshalBinary(b []byte) error {
	var decoded Settlement
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	r.array(6, 6)
	decoded.Subject, decoded.Predicate = r.text(), r.text()
	if !r.null() {
		value := r.object()
		decoded.Value = &value
	}
	decoded.Reason = r.text()
	if n := r.array(0, maxEvidence); n > 0 {
		decoded.Evidence = make([]Hash, n)
		for i := range decoded.Evidence {
			r.fixed(decoded.Evidence[i][:])
		}
	}
	decoded.By = r.text()
	if err := r.done(); err != nil {
		return err
	}
	*s = decoded
	return nil
}

// Kind implements Entry.
func (*Settlement) Kind() Kind { return KindSettlement }
