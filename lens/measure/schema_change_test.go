package measure_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestWhatAnotherSchemaDoesToAValue(t *testing.T) {
	// A schema is its type, followed by a unit, "comma" or a date order.
	schema := func(text string) *assertion.Schema {
		kind, rest, _ := strings.Cut(text, " ")
		p := &assertion.Schema{Type: assertion.ValueType(kind)}
		for word := range strings.FieldsSeq(rest) {
			switch word {
			case "comma":
				p.DecimalComma = true
			case assertion.DateOrderDMY, assertion.DateOrderMDY:
				p.DateOrder = word
			default:
				p.Unit = word
			}
		}
		return p
	}

	for _, c := range []struct {
		before, after, value string
		want                 measure.Effect
	}{
		{"number kg", "number g", "1.2", measure.Changed},
		{"number kg", "number g", "1 to 2", measure.Changed},
		{"number kg", "number", "1.2", measure.LosesUnit},
		{"number kg", "text", "1.2", measure.LosesUnit},
		{"number kg", "number g", "1.2 kg", measure.Kept},
		{"number kg", "number m", "1.2 kg", measure.Retyped},
		{"number kg", "number g", "heavy", measure.Kept},
		{"number kg", "number g", "unknown", measure.Kept},
		{"number", "number g", "1.2", measure.Kept},
		{"number L", "number dm3", "1.2", measure.Kept},
		{"number USD", "number CAD", "$5", measure.Changed},
		{"number USD", "number EUR", "5 USD", measure.Retyped},

		{"number kg", "number kg comma", "1.250", measure.Changed},
		{"number comma", "integer", "1,250", measure.Changed},
		{"number kg", "number g comma", "1,250 kg", measure.Changed},
		{"number kg", "number kg comma", "1,250 m", measure.Changed},
		{"number kg comma", "", "1,250 kg", measure.Changed},
		{"number kg", "number kg comma", "2.5", measure.Kept},
		{"number kg", "number kg comma", "1,250.5", measure.Kept},
		{"number", "number comma", "1.200 EUR", measure.Kept},
		{"", "number kg comma", "1,250 kg", measure.Kept},
		{"text", "number comma", "1.250", measure.Kept},

		{"date dmy", "date mdy", "05/03/2024", measure.Changed},
		{"date dmy", "date mdy", "05/05/2024", measure.Kept},
		{"date dmy", "date mdy", "2024-03-05", measure.Kept},
		{"date dmy", "date", "05/03/2024", measure.Retyped},
		{"date", "date mdy", "05/03/2024", measure.Kept},

		{"code", "number", "007", measure.Retyped},
		{"number", "integer", "30.5", measure.Retyped},
		{"number", "", "30", measure.Kept},
	} {
		got := measure.Kept
		if effect := measure.CompareSchemas(schema(c.before), schema(c.after)); effect != nil {
			got = effect(assertion.Text(c.value))
		}
		if got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
