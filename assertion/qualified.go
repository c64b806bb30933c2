package assertion

import (
	"bytes"
	"encoding/json"
	"strings"
	"time"
)

// The names in source_metadata by which a claim qualifies what it says. Signed
// content has no fields for them.
const (
	// MetaValidFrom and MetaValidUntil bound the time for which a claim holds, the end
	// not included: an RFC 3339 time, a date, a month or a year, in UTC. What is no
	// time bounds nothing.
	MetaValidFrom  = "valid_from"
	MetaValidUntil = "valid_until"
	// MetaDenies, if true, makes the claim say that its object is not the answer.
	MetaDenies = "denies"
)

// Qualifiers are what a claim's metadata say of its statement.
type Qualifiers struct {
	// From and Until are unix seconds; nil is no bound. Until is not included.
	From, Until *int64
	Denies      bool
}

// Qualifiers reads what source_metadata say of the claim's statement.
func (a *Assertion) Qualifiers() (q Qualifiers) {
	if !a.mayBeQualified() {
		return q
	}
	var named struct {
		From   any `json:"valid_from"`
		Until  any `json:"valid_until"`
		Denies any `json:"denies"`
	}
	if json.Unmarshal(a.SourceMetadata, &named) != nil {
		return q
	}
	q.From, q.Until = ValidityBound(named.From), ValidityBound(named.Until)
	q.Denies = named.Denies == true
	return q
}

// mayBeQualified spares most claims the reading of their metadata.
func (a *Assertion) mayBeQualified() bool {
	for _, name := range []string{`"valid_from"`, `"valid_until"`, `"denies"`} {
		if bytes.Contains(a.SourceMetadata, []byte(name)) {
			return true
		}
	}
	return false
}

// MayHavePeriod reports false for bytes that include the source_metadata of no claim with a period.
func MayHavePeriod(encoded []byte) bool { return bytes.Contains(encoded, []byte(`"valid_`)) }

// Qualified reports whether the claim holds for a time only, or denies its object.
func (a *Assertion) Qualified() bool { return a.Qualifiers() != Qualifiers{} }

// Timed reports whether the claim holds for a time only.
func (q Qualifiers) Timed() bool { return q.From != nil || q.Until != nil }

// HoldsAt reports whether the claim holds at a time, unix seconds.
func (q Qualifiers) HoldsAt(at uint64) bool {
	return (q.From == nil || *q.From <= int64(at)) && (q.Until == nil || int64(at) < *q.Until)
}

// ReportsEnd reports whether the claim has no start, and an end that had passed at its own date. It then says that a
// fact is over, while "10 until Sunday" says nothing about the time after Sunday.
func (a *Assertion) ReportsEnd() bool {
	q := a.Qualifiers()
	return q.From == nil && q.Until != nil && *q.Until <= int64(a.Timestamp)
}

// Shortens reports whether the claim gives its end to an older one with the same signer, source and value. It does if
// both state the same start, or if it reports an end that falls into the older one's period.
func (a *Assertion) Shortens(older *Assertion) bool {
	q, o := a.Qualifiers(), older.Qualifiers()
	if q.Until == nil || q.Denies != o.Denies {
		return false
	}

	within := (o.From == nil || *o.From < *q.Until) && (o.Until == nil || *q.Until < *o.Until)
	sameStart := q.From != nil && o.From != nil && *q.From == *o.From
	return within && (sameStart || a.ReportsEnd())
}

// ValidityBound reads a value of MetaValidFrom or MetaValidUntil as unix seconds; nil for what is no time.
func ValidityBound(v any) *int64 {
	var text string
	switch v := v.(type) {
	case string:
		text = strings.TrimSpace(v)
	case float64: // a year
		if v != float64(int(v)) || v < 1 || v > 9999 {
			return nil
		}
		text = time.Date(int(v), 1, 1, 0, 0, 0, 0, time.UTC).Format("2006")
	}
	for _, form := range []string{time.RFC3339, time.DateOnly, "2006-01", "2006"} {
		if t, err := time.Parse(form, text); err == nil {
			seconds := t.Unix()
			return &seconds
		}
	}
	return nil
}
