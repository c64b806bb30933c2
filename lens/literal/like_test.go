package literal

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAValueTakesTheTypeInUse(t *testing.T) {
	type values = []assertion.ObjectValue
	text, number, reference := assertion.Text, assertion.Number, assertion.Reference
	for _, c := range []struct {
		typed  string
		schema *assertion.Schema
		stored values
		want   assertion.ObjectValue
	}{
		{"12.50", nil, nil, text("12.50")},
		{"-44.2", nil, nil, number(-44.2)},
		{"false", nil, nil, assertion.Boolean(false)},
		{"True", nil, nil, text("True")},
		{"12.50", nil, values{number(12.5)}, number(12.5)},
		{"13.50", nil, values{number(12.5), number(9), reference("stemedb:unknown")}, number(13.5)},
		{"12345", nil, values{text("01234")}, text("12345")},
		{"Graz", nil, values{reference("Linz")}, reference("Graz")},
		{"unknown", nil, values{reference("Linz")}, text("unknown")},
		{"12.50", nil, values{text("call us"), number(12.5)}, number(12.5)},
		{"13.50", nil, values{text("call us"), number(12.5)}, text("13.50")},
		{"4.50", nil, values{number(4.5), text("4.50")}, text("4.50")},
		{"01234", nil, values{number(12345)}, text("01234")},
		{"NaN", nil, values{number(1)}, text("NaN")},
		{"9007199254740993", nil, values{number(1)}, text("9007199254740993")},
		{"12.50", &assertion.Schema{Type: assertion.TypeNumber}, values{text("a")}, number(12.5)},
		{"12 kg", &assertion.Schema{Type: assertion.TypeNumber}, nil, text("12 kg")},
		{"1.234", &assertion.Schema{Type: assertion.TypeNumber, DecimalComma: true}, nil, text("1.234")},
		{"2024", &assertion.Schema{Type: assertion.TypeDate}, nil, text("2024")},
		{"yes", &assertion.Schema{Type: assertion.TypeBoolean}, nil, assertion.Boolean(true)},
		{"Graz", &assertion.Schema{Type: assertion.TypeEntity}, nil, reference("Graz")},
		{"12.50", &assertion.Schema{Description: "no type"}, values{number(1)}, number(12.5)},
	} {
		if got := Like(c.typed, c.schema, c.stored); got != c.want {
			t.Errorf("%q beside %v is the %v %v, want the %v %v", c.typed, c.stored, got.Kind(), got, c.want.Kind(), c.want)
		}
	}
}
