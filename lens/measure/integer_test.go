package measure

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestIntegersReadAsNumbersAndFitOnlyIfWhole(t *testing.T) {
	integers := NewReader(&assertion.Predicate{Type: assertion.TypeInteger, Unit: "m"})
	numbers := NewReader(&assertion.Predicate{Type: assertion.TypeNumber, Unit: "m"})
	for value, want := range map[assertion.ObjectValue]bool{
		assertion.Number(-3): true, assertion.Number(1<<53 - 1): true, assertion.Number(1 << 53): false, assertion.Number(2.5): false,
		assertion.Text("1,200"): true, assertion.Text("1.5 km"): true, assertion.Text("15 cm"): false, assertion.Text("2 kg"): false,
		assertion.Text("<5"): true, assertion.Text("unknown"): true, assertion.Text("many"): false,
	} {
		if got := integers.Fits(value); got != want || integers.Read(value) != numbers.Read(value) {
			t.Errorf("%v fits: %t, and is read as %v", value, got, integers.Read(value))
		}
	}
}
