package measure

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Effect is what another schema does to the reading of a value. A larger one is worse.
type Effect int

// The effects, each with an example.
const (
	Kept      Effect = iota // "5 kg" moves from kilograms to grams, or a value gets its first reading
	Retyped                 // the code 007 becomes the number 7, or 30.5 no longer fits
	LosesUnit               // 1.2 kg becomes 1.2
	Changed                 // 1.2 kg becomes 1.2 g, 1.250 becomes 1250, or March becomes May
)

// CompareSchemas returns a function that says what becomes of a value if one schema replaces another. It returns nil if
// all values are Kept. A predicate without a type, or with texts, has given its values no reading that could be lost.
func CompareSchemas(before, after *assertion.Schema) func(assertion.ObjectValue) Effect {
	from, to := readingFields(before), readingFields(after)
	old, next := NewReader(from), NewReader(to)
	if from.Type == "" || from.Type == assertion.TypeText || *old == *next {
		return nil
	}

	changesMark, changesUnit := markChange(from, to), unitChange(from, to)
	return func(v assertion.ObjectValue) Effect {
		was, is := old.Span(v), next.Span(v)
		switch {
		case changesMark(v), was.Type == assertion.TypeDate && is.Type == assertion.TypeDate && was != is:
			return Changed
		case changesUnit(v) && to.Unit == "":
			return LosesUnit
		case changesUnit(v):
			return Changed
		case !old.Fits(v): // the old schema did not apply to it
			return Kept
		case !next.Fits(v), was.scale() && was.Type != is.Type:
			return Retyped
		case !was.scale() && foldText(was.Text) != foldText(is.Text):
			return Retyped
		}
		return Kept
	}
}

// readingFields returns the parts of a schema that decide what a value means.
func readingFields(p *assertion.Schema) *assertion.Schema {
	return &assertion.Schema{Type: p.Type, Unit: p.Unit, DecimalComma: p.DecimalComma, DateOrder: p.DateOrder}
}

func numberReader(unit string, decimalComma bool) *Reader {
	return NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: unit, DecimalComma: decimalComma})
}

// markChange returns a test of whether the digits of an amount make another number with the new decimal mark.
func markChange(before, after *assertion.Schema) func(assertion.ObjectValue) bool {
	stillAmounts := after.Type.Numeric() || after.Type == ""
	if !before.Type.Numeric() || !stillAmounts || before.DecimalComma == after.DecimalComma {
		return never
	}

	old, next := numberReader(before.Unit, before.DecimalComma), numberReader(before.Unit, after.DecimalComma)
	return func(v assertion.ObjectValue) bool {
		was, is := old.Read(v), next.Read(v)
		return was.Type == assertion.TypeNumber && is.Type == assertion.TypeNumber && was != is
	}
}

// unitChange returns a test of whether an amount has taken its unit from the old schema, and would get another or none.
// A first unit changes nothing, and neither does another name of the same unit.
func unitChange(before, after *assertion.Schema) func(assertion.ObjectValue) bool {
	if before.Unit == "" || before.Unit == after.Unit {
		return never
	}

	comma := before.DecimalComma
	old, next, unitless := numberReader(before.Unit, comma), numberReader(after.Unit, comma), numberReader("", comma)

	oneUnit := next.Read(assertion.Text("1 " + strings.Trim(before.Unit, "{}")))
	converts := oneUnit.Type == assertion.TypeNumber && oneUnit.Unit == ""
	if converts && oneUnit.Low == 1 {
		return never
	}

	return func(v assertion.ObjectValue) bool {
		isAmount := old.Read(v).Type == assertion.TypeNumber && old.Fits(v)
		return isAmount && (unitless.Fits(v) || !converts && next.Fits(v)) // $5 fits both USD and CAD
	}
}

func never(assertion.ObjectValue) bool { return false }
