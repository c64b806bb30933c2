package measure

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestASumInTheDescribedCurrencyIsItsNumber(t *testing.T) {
	own := map[string][]string{"EUR": {"€", "EUR", "euros"}, "CAD": {"$", "CA$", "cad"}, "{USD}": {"$", "USD"}, "JPY": {"¥", "yen"}}
	rapid.Check(t, func(t *rapid.T) {
		digits := rapid.StringMatching(`[1-9]\d{0,5}(\.\d\d)?`).Draw(t, "digits")
		form := rapid.SampledFrom([]string{"%s %s", "%[2]s%[1]s", "%[2]s %[1]s", "about %s %s"}).Draw(t, "form")
		for unit, signs := range own {
			reader := NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: unit})
			for _, sign := range slices.Concat(signs, []string{"£", "CHF"}) {
				sum := assertion.Text(fmt.Sprintf(form, digits, sign))
				want := slices.Contains(signs, sign)
				if got := reader.Read(sum); (got == reader.Read(assertion.Text(digits))) != want || reader.Fits(sum) != want {
					t.Fatalf("under %s, %s reads as %+v", unit, sum, got)
				}
			}
		}
	})
}
