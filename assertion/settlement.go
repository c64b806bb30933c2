package assertion

import (
	"cmp"
	"fmt"
	"strings"
)

// maxEvidence bounds the claims that a settlement names.
const maxEvidence = 32

// The numbers of fields in the record of a settlement. One that has an end has one more.
const settlementFields, itemizedFields = 6, 9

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
	// Denied says that the decision denies the value.
	Denied bool `json:"denied,omitempty"`
	// Also are the further values that the decision accepts or denies.
	Also []DecidedValue `json:"also,omitempty"`
	// ValidUntil is when the decision ends, in Unix seconds. From then on the question is as if it had been reopened.
	// A request may also give a year, a month, a date or an RFC 3339 time, as for a claim.
	ValidUntil uint64 `json:"valid_until,omitempty"`
	// Basis is what the node adds. Leave it out of a request.
	Basis *DecisionBasis `json:"basis,omitempty"`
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
		{"denied", false, readBool(&s.Denied)},
		{"also", false, readList(&s.Also, readDecided)},
		{MetaValidUntil, false, s.readEnd},
		{"basis", false, s.readBasis},
		{"evidence", false, readHashes(&s.Evidence)},
	}
}

func reasonFields(reason, by *string) []jsonField {
	return []jsonField{{"reason", true, readString(reason)}, {"by", false, readString(by)}}
}

// asClaim is a claim with the question and a value, which may be nil, whose rules they share.
func (s *Settlement) asClaim(value *ObjectValue) *Assertion {
	a := &Assertion{Subject: s.Subject, Predicate: s.Predicate, Object: Boolean(false), SourceClass: Anecdotal}
	if value != nil {
		a.Object = *value
	}
	return a
}

// Normalize brings texts to NFC and question and value to the form that claims have.
func (s *Settlement) Normalize() (err error) {
	a := s.asClaim(s.Value)
	if err := a.Normalize(); err != nil {
		return err
	}
	s.Subject, s.Predicate = a.Subject, a.Predicate
	if s.Value != nil {
		s.Value = &a.Object
	}
	for i := range s.Also {
		other := s.asClaim(&s.Also[i].Value)
		if err := other.Normalize(); err != nil {
			return inField(fmt.Sprintf("also[%d]", i), err)
		}
		s.Also[i].Value = other.Object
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
	if err := cmp.Or(s.asClaim(s.Value).Validate(), s.validateValues(), s.validateEnd()); err != nil {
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
// reason, evidence, by]. An itemized decision continues with denied, also, and the basis or null.
// The end comes last, if there is one. The error is always nil.
func (s *Settlement) MarshalBinary() ([]byte, error) {
	fields := settlementFields
	if s.Itemized() {
		fields = itemizedFields
	}
	if s.ValidUntil != 0 {
		fields++
	}
	b := appendArray(beginRecord(128+len(s.Subject)+len(s.Predicate)+len(s.Reason)+len(s.By)+34*len(s.Evidence)), fields)
	b = appendText(appendText(b, s.Subject), s.Predicate)
	if s.Value == nil {
		b = append(b, cborNull)
	} else {
		b = s.Value.appendCanonical(b)
	}
	b = appendText(appendHashList(appendText(b, s.Reason), s.Evidence), s.By)
	if s.Itemized() {
		b = s.appendItems(b)
	}
	if s.ValidUntil != 0 {
		b = appendUint(b, s.ValidUntil)
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary writes;
// the error is an *Error with the code record_invalid.
func (s *Settlement) UnmarshalBinary(b []byte) error {
	var decoded Settlement
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	fields := r.array(settlementFields, itemizedFields+1)
	decoded.Subject, decoded.Predicate = r.text(), r.text()
	if !r.null() {
		value := r.object()
		decoded.Value = &value
	}
	decoded.Reason, decoded.Evidence, decoded.By = r.text(), r.evidence(), r.text()
	if fields >= itemizedFields {
		decoded.readItems(r)
	}
	switch fields {
	case settlementFields, itemizedFields:
	case settlementFields + 1, itemizedFields + 1:
		decoded.ValidUntil = r.uint()
		if decoded.ValidUntil == 0 || decoded.Value == nil {
			r.fail("the end of a decision is written although it has none")
		}
	default:
		r.fail("a settlement has 6, 7, 9 or 10 fields")
	}
	if err := r.done(); err != nil {
		return err
	}
	*s = decoded
	return nil
}

// Kind implements Entry.
func (*Settlement) Kind() Kind { return KindSettlement }
