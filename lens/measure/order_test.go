package measure_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestWhichValuesCanBeOrdered(t *testing.T) {
	for _, c := range []struct {
		kind           assertion.ValueType
		allow, refusal string
	}{
		{"", "LOW,MEDIUM,HIGH", ""},
		{"text", "NONE,LOW,HIGH", ""},
		{"text", "<18,18 to 64,>64", ""},
		{"integer", "3,2,1", ""},
		{"date", "2020,2021-03-01", ""},
		{"", "<18,adult", "range"},
		{"number", "0 to 5,6", "range"},
		{"number", "0..5", "range"},
		{"date", "2020 to 2021", "range"},
		{"", "low,HIGH,Low", "one value"},
		{"number", "1,low", "not of type"},
	} {
		err := measure.CheckAllow(&assertion.Schema{Type: c.kind, Allow: strings.Split(c.allow, ","), Ordered: true})
		if (err == nil) != (c.refusal == "") || err != nil && !strings.Contains(err.Error(), c.refusal) {
			t.Errorf("%s %s: %v, want %q", c.kind, c.allow, err, c.refusal)
		}
	}
}

func TestAnAliasHasTheRankOfItsValue(t *testing.T) {
	schema := &assertion.Schema{Allow: []string{"LOW", "MEDIUM", "HIGH"}, Ordered: true}
	aliases := map[string][]string{"MEDIUM": {"MEDIUM", "moderate", "LOW"}}
	order, err := measure.NewOrder(schema, func(value string) ([]string, error) { return aliases[value], nil })
	if err != nil {
		t.Fatal(err)
	}

	for value, want := range map[string]int{"low": 0, "Moderate": 1, " HIGH": 2, "severe": -1, "unknown": -1} {
		if rank, ok := order.Rank(assertion.Text(value)); ok != (want >= 0) || ok && rank != want {
			t.Errorf("%q has the rank %d (%t), want %d", value, rank, ok, want)
		}
	}
}

func TestWhatLooksLikeAnAmount(t *testing.T) {
	for want, texts := range map[bool]string{true: "7 MT|-3 Gb|about 4K|over 2 pfund|from $5 a day|3.5 stars", false: "call us|call 555 0100|COVID-19|$|grade 9"} {
		for text := range strings.SplitSeq(texts, "|") {
			if measure.LooksLikeAmount(assertion.Text(text)) != want {
				t.Errorf("%q: want %t", text, want)
			}
		}
	}
}

func TestOnlyAReaderWithADecimalPointReadsThreeDecimalsOfMoney(t *testing.T) {
	reader, price := measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber, Unit: "USD"}), assertion.Text("$3.459")
	if decided := reader.WithDecimalPoint().Read(price); decided.Low != 3.459 || reader.Read(price).Type != "" {
		t.Errorf("read %+v, and %+v with a decimal point", reader.Read(price), decided)
	}
}
