package measure

import (
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// The digest was recorded with the code of version 0.2. Its receipts verify only as long as
// every reading stays the same, so never record it again.
func TestLegacyReadingsNeverChange(t *testing.T) {
	const want = "1f6798f7aa4f8437f0793bfeaafd2f6ffa32999f87f2a7b8dd093e2e1a1614ad"
	starts := []string{"", "", "", "", "-", "+", "<", "≥ ", "about ", "between ", "$", "March ", "25 December "}
	amounts := []string{"0", "5", "007", "44.2", "44,2", "800", "1,200", "1.200", "150 000", "1880", "2024-03-05", "1883-00-00", "05/03/2024", "1e3", "1½", "yes"}
	ends := []string{
		"", "", "", "s", "k", " BC", "T00:00:00Z", "T10:30:00.5+02:00", "%", " EUR", " million", " mg", " MG", " Mg", "g", " mt", " MT", " ct", " lbs", " Kilograms",
		" ML", " mg/ML", " Mg/mL", " mW", " MW", " kw", " Gb", " GB", " gb", " ft", " m", " Mm", " Nm", " °F", " C", " K", " h", " min", " weeks", " months", "/80",
	}
	joints := []string{"-", "–", " to ", " and ", " "}
	predicates := []*assertion.Schema{nil, {Type: assertion.TypeNumber, Unit: "h", DecimalComma: true}, {Type: assertion.TypeDate, DateOrder: assertion.DateOrderDMY}}
	for _, unit := range []string{"", "%", "kg", "mL", "mg/mL", "W", "MBy", "m", "Cel"} {
		predicates = append(predicates, numbers(unit))
	}
	for _, kind := range []assertion.ValueType{assertion.TypeDate, assertion.TypeBoolean, assertion.TypeCode, assertion.TypeText} {
		predicates = append(predicates, &assertion.Schema{Type: kind})
	}
	random, digest := rand.NewPCG(1, 2), sha256.New()
	pick := func(from []string) string { return from[random.Uint64()%uint64(len(from))] }
	for _, p := range predicates {
		r := NewLegacyReader(p)
		for i := range 6000 {
			text := pick(starts) + pick(amounts) + pick(ends)
			if i%3 == 0 {
				text += pick(joints) + pick(amounts) + pick(ends)
			}
			got := r.Read(assertion.Text(text))
			fmt.Fprintln(digest, got.Type, got.Text, got.Low, got.High)
		}
	}
	if got := fmt.Sprintf("%x", digest.Sum(nil)); got != want {
		t.Errorf("the readings have the digest %s", got)
	}
}
