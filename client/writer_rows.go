package client

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// signatureBytes is room for a signature in the JSON of a claim.
const signatureBytes = 320

// Row is a fact for a Writer. Only the first three fields are required.
type Row struct {
	Subject, Predicate string
	// Value is a string, a bool, a number, a time.Time or an assertion.ObjectValue, or a slice of up to
	// 1,000 of them. An empty slice unsets the fact.
	Value any
	// Timestamp is when the source said it. A row with one does not replace a later date, and has the same hashes
	// in every run unless it has a condition. Without one, the row is a new event and replaces whatever came before.
	Timestamp time.Time
	// ValidFrom and ValidUntil bound the period in which it holds. The end is excluded.
	ValidFrom, ValidUntil time.Time
	// Confidence is from 0 to 1, and 1 by default.
	Confidence *float64
	// Metadata is signed with it, as source_metadata.
	Metadata map[string]any
}

// SetOption fills in optional fields of the row that Set or Unset writes.
type SetOption func(*Row)

// Dated sets Row.Timestamp.
func Dated(t time.Time) SetOption { return func(r *Row) { r.Timestamp = t } }

// During sets the period in which a row holds. A zero time leaves that side open.
func During(from, until time.Time) SetOption {
	return func(r *Row) {
		r.ValidFrom = from
		r.ValidUntil = until
	}
}

// statement is a valid row on its way to a node.
type statement struct {
	template *assertion.Assertion // what its claims share, without the marks
	values   []assertion.ObjectValue
	dated    bool
	// isEvent says that its claims get a random event id, as all do but dated ones without a condition.
	isEvent bool
	claims  []*assertion.Assertion // unsigned
	hashes  []assertion.Hash       // of these claims, and then of an earlier try
	size    int                    // in a request, at most
	result  Written
}

func (w *Writer) statementOf(row *Row, now uint64) (*statement, error) {
	values, err := valuesOf(row.Value)
	if err != nil {
		return nil, err
	}
	metadata, err := row.metadata()
	if err != nil {
		return nil, err
	}

	s := &statement{values: values, dated: !row.Timestamp.IsZero()}
	s.isEvent = !s.dated || w.unchangedSince != nil
	builder := NewClaim(row.Subject, row.Predicate, values[0]).Source(w.source, w.class).Metadata(metadata).At(now)
	if row.Confidence != nil {
		builder.Confidence(*row.Confidence)
	}
	if s.dated {
		if row.Timestamp.Unix() < 0 {
			return nil, &assertion.Error{Code: assertion.CodeInvalidField, Field: "timestamp", Detail: "before 1970", Fix: "give such a date as ValidFrom"}
		}
		builder.At(uint64(row.Timestamp.Unix()))
	}

	s.template, err = builder.Build()
	if err != nil {
		return nil, err
	}
	if err := s.makeClaims(s.template.Timestamp); err != nil {
		return nil, err
	}

	s.size, err = w.requestSize(s.claims)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// makeClaims makes a claim of each distinct value. An event gets a new id each time.
func (s *statement) makeClaims(timestamp uint64) error {
	s.claims = nil
	seen := map[assertion.ObjectValue]bool{}
	for _, value := range s.values {
		claim := *s.template
		claim.Object = value
		claim.Timestamp = timestamp
		if err := claim.Normalize(); err != nil {
			return err
		}
		if !seen[claim.Object] {
			seen[claim.Object] = true
			s.claims = append(s.claims, &claim)
		}
	}

	event := ""
	if s.isEvent {
		event = newEventID()
	}
	if err := assertion.MarkComplete(event, s.claims...); err != nil {
		return err
	}

	var hashes []assertion.Hash
	for _, claim := range s.claims {
		if err := claim.Validate(); err != nil {
			return err
		}
		hashes = append(hashes, claim.ContentHash())
	}
	s.hashes = append(hashes, s.hashes...)
	return nil
}

func newEventID() string {
	var id [8]byte
	_, _ = rand.Read(id[:]) // it never fails
	return hex.EncodeToString(id[:])
}

// requestSize bounds the bytes that the claims of a row take once they are signed, and refuses more than a request holds.
func (w *Writer) requestSize(claims []*assertion.Assertion) (int, error) {
	size := 0
	for _, claim := range claims {
		line, err := json.Marshal([]any{claim, w.source})
		if err != nil {
			return 0, fmt.Errorf("encode the claim: %w", err)
		}

		size += len(line) + signatureBytes
		if size > RequestBytes {
			return 0, listTooLarge()
		}
	}
	return size, nil
}

// metadata returns the row's metadata together with its period.
func (r *Row) metadata() (map[string]any, error) {
	metadata := map[string]any{}
	for name, value := range r.Metadata {
		if strings.HasPrefix(name, "stemedb:") || name == assertion.MetaDenies || name == assertion.MetaValidFrom || name == assertion.MetaValidUntil {
			return nil, &assertion.Error{Code: assertion.CodeSourceMetadataInvalid, Field: "source_metadata",
				Detail: fmt.Sprintf("the name %.80q is reserved", name), Fix: "leave it out"}
		}
		metadata[name] = value
	}

	for name, bound := range map[string]time.Time{assertion.MetaValidFrom: r.ValidFrom, assertion.MetaValidUntil: r.ValidUntil} {
		if bound.IsZero() {
			continue
		}
		metadata[name] = bound.UTC().Format(time.RFC3339)
		if assertion.ValidityBound(metadata[name]) == nil {
			return nil, &assertion.Error{Code: assertion.CodeInvalidField, Field: name, Detail: "out of range", Fix: "give a year from 1 to 9999"}
		}
	}

	if !r.ValidUntil.IsZero() && r.ValidUntil.Unix() <= r.ValidFrom.Unix() {
		return nil, &assertion.Error{Code: assertion.CodeInvalidField, Field: assertion.MetaValidUntil,
			Detail: "the period is empty", Fix: "give an end after its beginning"}
	}
	return metadata, nil
}
