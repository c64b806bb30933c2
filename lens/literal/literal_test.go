package literal

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
)

func printed(v assertion.ObjectValue) string {
	if n, ok := v.Number(); ok {
		return display.Value(assertion.Number(n))
	}
	return v.String()
}

func TestValueIsANumberOnlyIfItPrintsTheSame(t *testing.T) {
	for kind, texts := range map[assertion.ObjectKind]string{
		assertion.KindNumber:  "0 4.2 -17 1000000 0.00001 9007199254740992",
		assertion.KindBoolean: "true false",
		assertion.KindText:    "007 1.10 4. .5 +49 -0 1e3 0x10 1_000 1,5 NaN Inf 9007199254740993 True null",
	} {
		for text := range strings.FieldsSeq(texts) {
			if value, err := Value(text, ""); err != nil || value.Kind() != kind || printed(value) != text {
				t.Errorf("%s became the %s %s, %v", text, value.Kind(), value, err)
			}
		}
	}
	for given, want := range map[[2]string]assertion.ObjectValue{
		{"42", "text"}: assertion.Text("42"), {"1.10", "Number"}: assertion.Number(1.1), {"007", "Number"}: assertion.Number(7),
		{"7", "Reference"}: assertion.Reference("7"), {"True", "Boolean"}: assertion.Boolean(true),
		{"9007199254740993", "Number"}: {}, {"many", "Number"}: {}, {"perhaps", "Boolean"}: {}, {"1", "Date"}: {},
	} {
		if value, err := Value(given[0], given[1]); (err != nil) != want.IsZero() || err == nil && value != want {
			t.Errorf("%q became %v, %v", given, value, err)
		}
	}
}

func TestClassesIgnoreCase(t *testing.T) {
	for text, want := range map[string]assertion.SourceClass{"regulatory": assertion.Regulatory, "EXPERT": assertion.Expert, "Peer-Reviewed": assertion.Clinical} {
		if got, err := Class(text); err != nil || got != want {
			t.Errorf("%s is %v, %v; want %v", text, got, err, want)
		}
	}
	if _, err := Class("gossip"); err == nil || !strings.Contains(err.Error(), "Anecdotal") {
		t.Errorf("an unknown class gives %v, which does not list the known ones", err)
	}
}
