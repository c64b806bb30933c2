package measure

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestCountsOfOneWordAreEqual(t *testing.T) {
	for _, p := range []*assertion.Schema{nil, numbers(""), {LooseText: true}} {
		checkRows(t, NewReader(p), [][]string{
			{"7500 employees", "7,500 employees", "7 500 Employees", "7\u202f500 employees", "7'500 employees", "about 7,500 employees"},
			{"7500 seats"}, {"7500"}, {"07500 employees"}, {"7.500 employees"}, {"75,00 employees"}, {"7.000 employees"}, {"7 employees"},
			{"-1,200 points", "-1200 points"}, {"1200 points"}, {"2,000 人", "2000 人"}, {"1234567890123456788 ants"}, {"1234567890123456789 ants"},
		})
	}
	checkRows(t, NewReader(&assertion.Schema{LooseText: true}), [][]string{{"12 élèves", "12-eleves"}})
	checkRows(t, NewReader(&assertion.Schema{Type: assertion.TypeNumber, DecimalComma: true}), [][]string{{"7.500 Sitze", "7500 Sitze"}, {"7,500 Sitze"}})
	for _, r := range []*Reader{NewVersion6Reader(nil), NewReader(&assertion.Schema{Type: assertion.TypeText})} {
		checkRows(t, r, [][]string{{"7500 employees"}, {"7,500 employees"}})
	}
}

func TestOnlyCountsGetTheirWordAsAUnit(t *testing.T) {
	r := NewReader(numbers(""))
	for text, want := range map[string]string{
		"900 Seats": "seats", "0 seats": "seats", "1.2 million seats": "seats",
		"007 agents": "", "1012 AB": "", "10 Mill Lane": "", "1200 BCE": "", "12 noon": "", "2.5 stars": "",
	} {
		if v := assertion.Text(text); r.Read(v).Unit != want || r.UnitOf(v) != want || r.Fits(v) {
			t.Errorf("%q reads as %#v, want the unit %q", text, r.Read(v), want)
		}
	}
}
