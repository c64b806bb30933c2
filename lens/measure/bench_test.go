package measure

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func BenchmarkFold(b *testing.B) {
	for name, v := range map[string]assertion.ObjectValue{
		"plain": assertion.Text("glp-1 receptor agonist"), "ascii": assertion.Text("GLP-1 receptor  agonist"), "unicode": assertion.Text("Café-Straße 10²"),
		"fullwidth": assertion.Text("４４．２"), "number": assertion.Number(44.2), "reference": assertion.Reference("Semaglutide"),
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				Fold(v)
			}
		})
	}
}

func BenchmarkRead(b *testing.B) {
	number := &assertion.Schema{Type: assertion.TypeNumber, Unit: "mg/kg"}
	date := &assertion.Schema{Type: assertion.TypeDate}
	for name, test := range map[string]struct {
		p    *assertion.Schema
		text string
	}{
		"plain": {number, "44.2"}, "same unit": {number, "44.2 mg/kg"}, "other unit": {number, "44.2 µg/g"}, "range": {number, "40–48 micrograms per gram"}, "misfit": {number, "no effect was seen in any of the trials"},
		"word": {nil, "approved"}, "code": {nil, "GLP-1 receptor agonist"}, "amount": {nil, "42 days"}, "money": {nil, "150k EUR"},
		"day": {date, "2024-03-05"}, "words": {date, "March 5, 2024"}, "time": {date, "2024-03-05T10:00:00Z"},
	} {
		r, v := NewReader(test.p), assertion.Text(test.text)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r.Read(v)
			}
		})
	}
}
