package measure

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// ChangesAmount returns a test of whether a value is another amount once its predicate has another unit, or none.
// "5 kg" means the same among grams, but 5 does not. It returns nil if no value is: a first unit changes
// nothing, and neither does another name of the same unit.
func ChangesAmount(before, after *assertion.Schema) func(assertion.ObjectValue) bool {
	if before.Unit == "" || before.Unit == after.Unit {
		return nil
	}

	numbers := func(unit string) *Reader {
		return NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: unit, DecimalComma: before.DecimalComma})
	}
	old, next, unitless := numbers(before.Unit), numbers(after.Unit), numbers("")

	oneUnit := next.Read(assertion.Text("1 " + strings.Trim(before.Unit, "{}")))
	converts := oneUnit.Type == assertion.TypeNumber && oneUnit.Unit == ""
	if converts && oneUnit.Low == 1 {
		return nil
	}

	return func(v assertion.ObjectValue) bool {
		isAmount := old.Read(v).Type == assertion.TypeNumber && old.Fits(v)
		return isAmount && (unitless.Fits(v) || !converts && next.Fits(v)) // $5 fits both USD and CAD
	}
}
