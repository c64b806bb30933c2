package measure_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

func TestPhrasesForAMissingValue(t *testing.T) {
	types := []assertion.ValueType{"", assertion.TypeEntity, assertion.TypeNumber, assertion.TypeInteger, assertion.TypeDate, assertion.TypeBoolean, assertion.TypeText, assertion.TypeCode}
	// Each letter says whether the texts are missing values under one of the types.
	for want, texts := range map[string][]string{
		"yyyyyyyn": {"-", " – ", "NULL", "N/A", "n.a.", " No  Data ", "not stated", "Not reported.", "(not reported)", "not_reported", "not-reported", "not\u00a0available"},
		"nnyyyynn": {"NA", "NR", "TBD", "missing", "Null", "null", "NaN", "?", "--"},
		"nnnnnnnn": {"none", "no", "not", "", "-5", "no data centre", "not reported in 2020", "NA-1", "A-", "n.a.."},
	} {
		for _, text := range texts {
			for i, kind := range types {
				p, value, missing := &assertion.Schema{Type: kind}, assertion.Text(text), want[i] == 'y'
				reader, unknown := measure.NewReader(p), assertion.Reference("stemedb:unknown")
				if measure.Missing(value, p) != missing || (reader.Read(value) == reader.Read(unknown)) != missing || missing && !reader.Fits(value) {
					t.Errorf("%q of the type %q: missing %t, read as %+v", text, kind, measure.Missing(value, p), reader.Read(value))
				}
				if former := measure.NewFormerReader(p); former.Read(value) == former.Read(unknown) {
					t.Errorf("%q of the type %q is unknown by the rules of version 0.4", text, kind)
				}
			}
		}
	}
	if !measure.Missing(assertion.Text("N/A"), &assertion.Schema{Type: assertion.TypeText, Removed: true}) {
		t.Error("a removed description makes N/A a value")
	}
}

func TestWhereAMarkCounts(t *testing.T) {
	usages := []measure.Usage{measure.InTypedColumns, measure.InLikeness, measure.InSharedCodes}
	for want, texts := range map[string][]string{
		"yyy": {"-", "NULL", "null", "N/A", "n.a.", "NaN", "None", "?"},
		"yny": {"Null", "nil"},
		"ynn": {"NA"},
		"nyy": {"Not reported", "(n/a)", "unknown"},
		"nny": {"TBD", "tba", "Missing"},
		"nnn": {"NR", "ND", "0", "A-"},
	} {
		for _, text := range texts {
			for i, usage := range usages {
				if got := measure.IsMissing(text, usage); got != (want[i] == 'y') {
					t.Errorf("%q is missing in the usage %b: %t", text, usage, got)
				}
			}
		}
	}
}
