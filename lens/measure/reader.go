package measure

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	names "github.com/stemedb/stemedb/internal/text/spelling"
)

// maxText bounds the texts that are read as numbers, dates and units, in bytes.
const maxText = 128

// Reading is what a value says. Two values of a predicate say the same exactly if
// their readings are ==; a reading may be a map key.
type Reading struct {
	// Type is the one that the predicate's description states. Without one, an amount
	// is a number and a complete date is a date. Type is empty for all other values. Integers
	// are read as numbers.
	Type assertion.ValueType
	// Text is what a value without a place on a scale says. For a whole number that is too long for
	// Low and High, it has all the digits.
	Text string
	// Unit is the currency or the base unit of an amount, such as EUR, g or m.s-1, or the word of a count.
	// It is empty for a number in the unit of the description. Only readings with the
	// same Unit can be compared.
	Unit string
	// Low and High are the least and the greatest that a number or date may be,
	// both included: equal for an exact one, infinite at an open end. Numbers are in
	// Unit or the unit of the description, dates in unix seconds.
	Low, High float64
}

// Contains reports whether o is a more precise reading of the same: 44.2 of 40 to
// 48, or 5 March 2024 of 2024. No reading contains itself.
func (r Reading) Contains(o Reading) bool {
	return r.Comparable(o) && r != o && r.Low < r.High && r.Low <= o.Low && o.High <= r.High
}

// Overlaps reports whether two different readings can both be true, as a range and a number
// inside it can.
func (r Reading) Overlaps(o Reading) bool {
	if r.Low == r.High && o.Low == o.High && r.Text != o.Text {
		return false
	}
	return r.Comparable(o) && r.Low <= o.High && o.Low <= r.High
}

// Comparable reports whether two readings lie on one scale: both are dates, or numbers of
// one dimension or currency.
func (r Reading) Comparable(o Reading) bool {
	return r.scale() && r.Type == o.Type && r.Unit == o.Unit
}

func (r Reading) scale() bool {
	return r.Type == assertion.TypeNumber || r.Type == assertion.TypeDate
}

// String spells the reading in a way that reads as the same. An amount is
// spelled in its base unit, which may be one that people do not write.
func (r Reading) String() string {
	switch {
	case r.Type == assertion.TypeDate:
		return spellDate(r.Low, r.High)
	case !r.scale(), r.Text != "":
		return r.Text
	case r.Unit != "":
		return Reading{Type: r.Type, Low: r.Low, High: r.High}.String() + " " + r.Unit
	case r.Low == r.High:
		return spellNumber(r.Low)
	case math.IsInf(r.Low, 0):
		return spellBound("<", r.High, math.Inf(1))
	case math.IsInf(r.High, 0):
		return spellBound(">", r.Low, math.Inf(-1))
	}
	return spellNumber(r.Low) + " to " + spellNumber(r.High)
}

// Reader reads the values of one predicate. It is immutable.
type Reader struct {
	kind      assertion.ValueType
	code      string // of the unit
	unit      unit
	hasUnit   bool
	comma     bool
	point     bool // a single point in a sum of money is a decimal one
	dateOrder string
	loose     bool
	whole     bool // only whole numbers fit
	// literal selects the rules of version 0.3, and legacy with it those of version 0.2.
	literal, legacy bool
	// keepsPhrases reads "N/A" and the like as values, as the rules before version 0.5 do.
	keepsPhrases bool
	// asInVersion6 and asInVersion5 select the rules of the versions 0.6 and 0.5, on which all older ones build.
	asInVersion6, asInVersion5 bool
	// asInVersion9 selects the rules of the versions 0.7 to 0.9, on which those build in turn.
	asInVersion9 bool
}

// NewReader returns the reader of a predicate's values. The description may be nil or a
// removed one.
func NewReader(p *assertion.Schema) *Reader {
	if p == nil || p.Removed {
		return &Reader{}
	}
	r := &Reader{kind: p.Type, code: p.Unit, comma: p.DecimalComma, dateOrder: p.DateOrder, loose: p.LooseText}
	r.whole = p.Type == assertion.TypeInteger
	if r.whole {
		r.kind = assertion.TypeNumber
	}
	if p.Unit != "" {
		r.unit, r.hasUnit = unitOfCode(p.Unit)
	}
	return r
}

// NewVersion9Reader returns a reader with the rules of the versions 0.7 to 0.9, which their receipts need. It does
// not read offsets such as +01 and UTC, and a time lies in the day that it has in UTC.
func NewVersion9Reader(p *assertion.Schema) *Reader {
	r := NewReader(p)
	r.asInVersion9 = true
	return r
}

// NewVersion6Reader returns a reader with the rules of version 0.6, which its receipts need. It reads a dash, NULL,
// Y and "7,500 employees" as texts.
func NewVersion6Reader(p *assertion.Schema) *Reader {
	r := NewVersion9Reader(p)
	r.asInVersion6 = true
	return r
}

// NewVersion5Reader returns a reader with the rules of version 0.5, which its receipts need. It does not take a
// currency for the description's unit, reads "N/A" as a value of a text, rounds long whole numbers, and keeps × and
// the gaps in long numbers in loose text.
func NewVersion5Reader(p *assertion.Schema) *Reader {
	r := NewVersion6Reader(p)
	r.asInVersion5 = true
	return r
}

// NewFormerReader returns a reader with the rules of version 0.4, which its receipts need. It does
// not read the phrases of Missing as "unknown".
func NewFormerReader(p *assertion.Schema) *Reader {
	r := NewVersion5Reader(p)
	r.keepsPhrases = true
	return r
}

// NewLiteralReader returns a reader with the rules of version 0.3, which its receipts need. It
// does not know everyday wording, so yes is not true and 2 pm is not 14:00.
func NewLiteralReader(p *assertion.Schema) *Reader {
	r := NewFormerReader(p)
	r.literal = true
	return r
}

// NewLegacyReader returns a reader with the rules of version 0.2, which its receipts need. It
// reads no amounts and no dates without a description, and takes every UCUM code at its word.
func NewLegacyReader(p *assertion.Schema) *Reader {
	r := NewLiteralReader(p)
	r.legacy, r.loose = true, false
	return r
}

// Read says what a value says. Equal values have equal readings.
func (r *Reader) Read(v assertion.ObjectValue) Reading {
	p := parser{Reader: r}
	reading := p.plainValue(v)
	switch {
	case reading.Type == "" && r.loose: // "Yes!" is a boolean only without its punctuation
		reading.Text = r.plainly(r.loosen(reading.Text))
	case r.loose && !reading.scale():
		reading.Text = r.loosen(reading.Text)
	}
	return reading
}

// DecimalComma reports whether 1,234 is read as a little more than one.
func (r *Reader) DecimalComma() bool { return r.comma }

// WithDecimalPoint returns a reader to which $3.459 is a little more than $3, unless the description has a decimal comma.
// Other readers leave such a sum unread.
func (r *Reader) WithDecimalPoint() *Reader {
	decided := *r
	decided.point = true
	return &decided
}

// HasText reports whether the text of a value contains a part, apart from what makes no
// difference between texts. A part without accents also finds a text that has some.
func (r *Reader) HasText(v assertion.ObjectValue, part string) bool {
	text, part := Fold(v), foldText(part)
	return strings.Contains(text, part) || strings.Contains(names.Unaccented(text), part) || r.loose && strings.Contains(r.loosen(text), r.loosen(part))
}

// Span is Read for telling whether values can both be true. Without a description, it also puts
// plain numbers on a scale, and ranges such as "10 to 20" and "<5". "10-20" may be a score or a code.
func (r *Reader) Span(v assertion.ObjectValue) Reading {
	reading := r.Read(v)
	if r.kind != "" || reading.Type != "" || !mayHaveNumber(reading.Text) {
		return reading
	}
	if number, err := strconv.ParseFloat(reading.Text, 64); err == nil && spelling(assertion.Number(number)) == reading.Text {
		return Reading{Type: assertion.TypeNumber, Low: number, High: number}
	}
	p, s := parser{Reader: &Reader{kind: assertion.TypeNumber, literal: r.literal}}, r.unhedged(tidy(spelling(v)))
	if low, high, ok := p.interval(s); ok && low < high && strings.Trim(s, "0123456789.,+- ") != "" {
		return Reading{Type: assertion.TypeNumber, Low: low, High: high}
	}
	return reading
}

// Says reports whether a value is a reserved word such as "unknown": as a text in any letter case, or
// as the reference stemedb:unknown.
func Says(v assertion.ObjectValue, word string) bool {
	s, ok := v.Text()
	if !ok {
		s, _ = v.Reference()
	}
	return strings.EqualFold(strings.TrimPrefix(strings.TrimSpace(s), "stemedb:"), word)
}

// Fits reports whether a value has the type that the description states, and a unit that
// converts to the description's. An integer must be below 2^53, since a larger one cannot be told
// from its neighbours.
func (r *Reader) Fits(v assertion.ObjectValue) bool {
	reading := r.Read(v)
	if n := reading.Low; r.whole && n == reading.High && (n != math.Trunc(n) || math.Abs(n) >= 1<<53) {
		return false
	}
	return r.kind == "" || reading.Type == r.kind && reading.Unit == "" || !r.legacy && (r.Unknown(v) || Says(v, "none"))
}

// Unknown reports whether a value says that its source does not know, with that word or a phrase of Missing.
func (r *Reader) Unknown(v assertion.ObjectValue) bool {
	keepsPhrases := r.keepsPhrases || r.asInVersion5 && r.kind == assertion.TypeText
	return Says(v, "unknown") || !keepsPhrases && missingAmong(v, r.kind, r.asInVersion6)
}

func (p *parser) value(v assertion.ObjectValue) Reading {
	number, isNumber := v.Number()
	if isNumber && p.kind == assertion.TypeNumber {
		return Reading{Type: p.kind, Low: number, High: number}
	}
	if !p.legacy && p.Unknown(v) {
		return Reading{Text: "unknown"}
	}
	if !p.legacy && Says(v, "none") {
		return Reading{Text: "none"}
	}
	out, s := Reading{Type: p.kind}, spelling(v)
	var ok bool
	switch p.kind {
	case assertion.TypeNumber:
		out, ok = p.read(p.unhedged(tidy(s)))
	case assertion.TypeDate:
		if p.legacy {
			out.Low, out.High, ok = readDate(tidy(s), p.dateOrder)
		} else {
			out.Low, out.High, ok = readAnyDate(p.inRFC3339(p.unhedged(tidy(s))), p.dateOrder)
		}
	case assertion.TypeBoolean:
		out.Text, ok = p.readBoolean(v)
	case assertion.TypeCode:
		out.Text, ok = s, true
	case assertion.TypeText, assertion.TypeEntity:
		out.Text, ok = foldText(s), true
	default:
		if p.legacy || isNumber || !mayHaveNumber(s) {
			return Reading{Text: foldText(s)}
		}
		tidied := p.unhedged(tidy(s))
		if low, high, ok := readCompleteDate(p.inRFC3339(tidied), p.dateOrder); ok {
			return Reading{Type: assertion.TypeDate, Low: low, High: high}
		}
		out, ok = p.read(tidied)
	}
	switch {
	case ok:
		return out
	case p.legacy:
		return Reading{Text: foldText(s)}
	}
	return Reading{Text: foldKeepingUnits(s)}
}

// mayHaveNumber reports whether a text has a digit, or a character that tidy turns into one.
func mayHaveNumber(s string) bool {
	for _, c := range s {
		if '0' <= c && c <= '9' || '¼' <= c && c <= '¾' || '０' <= c && c <= '９' {
			return true
		}
	}
	return false
}

// spellNumber spells a number so that no point in it can separate thousands.
func spellNumber(f float64) string {
	s := strconv.FormatFloat(f, 'g', -1, 64)
	if !strings.Contains(s, "e") && groups(strings.TrimPrefix(s, "-"), '.') {
		s += "0"
	}
	return s
}

// spellBound spells one end of an open range. An end that does not belong to it
// was moved by the smallest step, away from outside.
func spellBound(sign string, end, outside float64) string {
	closed, open := spellNumber(end), spellNumber(math.Nextafter(end, outside)+0)
	if len(open) < len(closed) {
		return sign + open
	}
	return sign + "=" + closed
}

func spellDate(low, high float64) string {
	start := time.Unix(int64(low), 0).UTC()
	year := fmt.Sprintf("%04d", start.Year())
	if start.Year() < 0 || start.Year() > 9999 {
		year = fmt.Sprintf("%+05d", start.Year())
	}
	switch last := time.Unix(int64(high), 0).UTC(); {
	case low == high:
		return year + start.Format("-01-02T15:04:05Z")
	case high-low < daySeconds:
		return year + start.Format("-01-02")
	case last.Year() < 0 && last.Year() != start.Year():
		return strconv.Itoa(last.Year()) + "s"
	case last.Year() != start.Year():
		return year + "s"
	case last.Month() == start.Month():
		return year + start.Format("-01")
	}
	return year
}
