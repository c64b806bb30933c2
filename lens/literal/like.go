package literal

import (
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// leadingZero begins a code such as 007, whose zeros a number would lose.
var leadingZero = regexp.MustCompile(`^[+-]?0\d`)

// Like reads a value in the type of its predicate's schema, which may be nil, or else in that of the values which
// its question has. So 12.50 is a number beside an imported 12.5, and 12345 is a text beside other postcodes.
// If neither gives a type, or the text does not fit it, Like reads as Value does.
func Like(text string, schema *assertion.Schema, stored []assertion.ObjectValue) assertion.ObjectValue {
	if schema != nil && schema.Type != "" {
		return inKind(text, kindOfSchema(text, schema))
	}

	if slices.Contains(stored, asWritten(text)) {
		return asWritten(text)
	}

	var readings []assertion.ObjectValue
	for _, other := range stored {
		if !isPlaceholder(other) {
			readings = append(readings, inKind(text, other.Kind()))
		}
	}

	if same := slices.IndexFunc(readings, func(x assertion.ObjectValue) bool { return slices.Contains(stored, x) }); same >= 0 {
		return readings[same]
	}
	if len(slices.Compact(readings)) == 1 {
		return readings[0]
	}
	return asWritten(text)
}

func kindOfSchema(text string, schema *assertion.Schema) assertion.ObjectKind {
	switch schema.Type {
	case assertion.TypeNumber, assertion.TypeInteger:
		if schema.DecimalComma && strings.Contains(text, ".") { // the schema reads 1.234 as over a thousand
			return assertion.KindText
		}
		return assertion.KindNumber
	case assertion.TypeBoolean:
		return assertion.KindBoolean
	case assertion.TypeEntity:
		return assertion.KindReference
	default:
		return assertion.KindText
	}
}

// inKind reads a text as a kind of value, unless that would fail or lose something.
func inKind(text string, kind assertion.ObjectKind) assertion.ObjectValue {
	value, err := Value(text, kind.String())
	if err != nil || isPlaceholder(assertion.Text(text)) || kind == assertion.KindNumber && leadingZero.MatchString(text) {
		return asWritten(text)
	}
	return value
}

func asWritten(text string) assertion.ObjectValue {
	value, _ := Value(text, "") // without a type it cannot fail
	return value
}

// isPlaceholder reports whether a value stands for "unknown" or "none", which a question of any type may have.
func isPlaceholder(value assertion.ObjectValue) bool {
	return measure.Says(value, "unknown") || measure.Says(value, "none")
}
