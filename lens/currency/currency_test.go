package currency

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestCodes(t *testing.T) {
	for code, want := range map[string]bool{"USD": true, "EUR": true, "JPY": true, "usd": false, "$": false, "XYZ": false, "MHZ": false, "mg": false, "": false} {
		if IsCode(code) != want {
			t.Errorf("%q is a code: got %v", code, !want)
		}
	}
	if NewReader(nil) != nil || NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: "kg"}) != nil {
		t.Error("there is a reader without a currency")
	}
}

func TestAmounts(t *testing.T) {
	for _, c := range []struct{ unit, text, digits, amount string }{
		{"USD", "$177.25", "177.25", "177.25"},
		{"{USD}", "$177.25", "177.25", "177.25"},
		{"USD", "US$ 1,250.50", "1,250.50", "1250.5"},
		{"USD", "-$5", "-5", "-5"},
		{"USD", "$-5", "-5", "-5"},
		{"USD", "5 USD", "5", "5"},
		{"CAD", "$5", "5", "5"},
		{"JPY", "¥500", "500", "500"},
		{"EUR", "1.250,50 €", "1.250,50", "1250.5"},
		{"EUR", "1.250 €", "1.250", ""},
		{"USD", "$1.2k", "", "1200"},
		{"USD", "$10 to $20", "", "10 to 20"},
		{"USD", "<$5", "", "<5"},
		{"EUR", "$5", "", ""},
		{"USD", "CA$5", "", ""},
		{"USD", "€5", "", ""},
		{"USD", "$5/kg", "", ""},
		{"USD", "5", "", ""},
		{"USD", "$", "", ""},
	} {
		r := NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: c.unit})
		if digits, ok := r.Digits(c.text); digits != c.digits || ok != (c.digits != "") {
			t.Errorf("the digits of %q in %s are %q, want %q", c.text, c.unit, digits, c.digits)
		}
		if amount, ok := r.Amount(c.text, false); amount.String() != c.amount || ok != (c.amount != "") {
			t.Errorf("%q in %s is %q, want %q", c.text, c.unit, amount, c.amount)
		}
	}
}
