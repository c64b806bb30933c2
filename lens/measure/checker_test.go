package measure_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestWhichValuesASchemaAllows(t *testing.T) {
	for _, c := range []struct {
		kind                       assertion.ValueType
		unit, allow, fits, misfits string
	}{
		{"number", "%", "0 to 100", "0|100|44.2 %|40-48|unknown|N/A|none", "-0.1|100.5|90-110|>5|many"},
		{"number", "", "0..100", "0|100", "101|-1"},
		{"number", "", "-5 to -1", "-5|-1", "0"},
		{"number", "kg", ">0,<=2", "2|2000 g|1 g", "0|2.1|2001 g|1 m"},
		{"number", "kg", "100 g to 2 kg", "0.1|2", "0.09|100"},
		{"number", "EUR", ">=0,-1", "0|€30|-1", "-2|call us|30 USD"},
		{"integer", "", "1,2,5 to 7", "1|2.0|6", "3|5.5"},
		{"date", "", ">=2020,<2025-03", "2020-01-01|2025-02-28|2021", "2019-12-31|2025-03-01|2025"},
		{"date", "", "2020-02 to 2021", "2020-02-01|2021-12-31", "2020-01-31|2022-01-01"},
		{"date", "", "<=2025-03-31", "2025-03-31T20:00:00-07:00", "2025-04-01T01:00:00+09:00"},
		{"date", "", "<=2025-03-31T12:00:00Z", "2025-03-31T20:00:00+09:00", "2025-03-31T06:00:00-07:00"},
		{"", "", "red,green", "red|Green ", "blue|1"},
		{"", "", "0 to 100", "0|50|100", "101|red"},
		{"", "", "<5", "4.9|-3", "5"},
		{"", "", "1,2", "1|2", "3"},
		{"text", "", "<5,up to you", "<5|up to you", "4"},
		{"code", "", "NO,SE", "NO|unknown", "no|DK"},
		{"boolean", "", "true", "yes|true", "false"},
	} {
		schema := &assertion.Schema{Type: c.kind, Unit: c.unit, Allow: strings.Split(c.allow, ",")}
		if err := measure.CheckAllow(schema); err != nil {
			t.Errorf("%+v: %v", c, err)
		}

		checker := measure.NewChecker(schema)
		for values, fit := range map[string]bool{c.fits: true, c.misfits: false} {
			for value := range strings.SplitSeq(values, "|") {
				if problem := checker.Misfit(assertion.Text(value)); (problem == "") != fit {
					t.Errorf("%s %s allows %s: %q gives %q", c.kind, c.unit, c.allow, value, problem)
				}
			}
		}
	}
}

func TestAllowedValuesMustBePossible(t *testing.T) {
	for _, allow := range []string{"red", "5 m", "<0,>10", "1 to"} {
		schema := &assertion.Schema{Type: assertion.TypeNumber, Unit: "kg", Allow: strings.Split(allow, ",")}
		if measure.CheckAllow(schema) == nil {
			t.Errorf("%s is accepted", allow)
		}
	}
}
