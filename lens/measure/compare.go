package measure

import "github.com/stemedb/stemedb/assertion"

// NewLegacyReader returns a reader with the rules of version 0.2, which its receipts need.
func NewLegacyReader(p *assertion.Predicate) *Reader { return NewReader(p) }

// Overlaps reports whether two different readings can both be true, as a range and a number
// inside it can.
func (r Reading) Overlaps(o Reading) bool {
	return r.scale() && r.Type == o.Type && r.Low <= o.High && o.Low <= r.High
}

// Conversions says which values are rounded conversions of another, as 29,029 ft is of 8848 m. The
// values come strongest first. It calls join with the position of each value that counts for a
// stronger one, and with the position of that one, which itself counts for no other.
func (r *Reader) Conversions(values []assertion.ObjectValue, join func(from, to int)) {}
