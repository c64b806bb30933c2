package agreement

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/literal"
)

func tie(texts ...string) *v1.Answer {
	a := &v1.Answer{Predicate: "price", Verdict: v1.VerdictTied}
	for _, text := range texts {
		value, _ := literal.Value(text, "")
		a.Shown = append(a.Shown, v1.AnswerValue{Value: value, Verdict: v1.VerdictTied})
	}
	return a
}

func TestFinalZerosGetAdviceAndOtherDigitsDoNot(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		number := rapid.StringMatching(`-?[1-9]\d{0,8}\.\d{0,3}[1-9]`).Draw(t, "number")
		padded := number + rapid.StringMatching(`0{1,9}`).Draw(t, "zeros")
		got := Advise(tie(number, "0", padded), &assertion.Schema{Name: "cost", Changes: true})
		if got == nil || !strings.Contains(got.Difference, "final zeros") {
			t.Fatalf("%s and %s: %+v", number, padded, got)
		}
		if d := got.Description; d.Type != assertion.TypeNumber || d.Name != "cost" || !d.Changes {
			t.Fatalf("the description is %+v", d)
		}
		if got := Advise(tie(number, padded+"1"), nil); got != nil {
			t.Fatalf("%s and %s1: %+v", number, padded, got)
		}
	})
}

func TestWhichDisputesGetAdvice(t *testing.T) {
	for _, c := range []struct {
		values string
		kind   assertion.ValueType
		want   string
	}{
		{"12|12.00", "", "final zeros"},
		{"1200|1,200", "", "one number"},
		{"3.1|3.10", assertion.TypeCode, ""},
		{"3.1|3.10", assertion.TypeText, ""},
		{"7|007", "", ""},
		{"12|120", "", ""},
		{"+44 207 946 001|+44207946001", "", "spaces"},
		{"Malmö|Malmo", assertion.TypeText, "accents"},
		{"Malmö|Malmo", assertion.TypeCode, ""},
		{"QX12 3400|QX123400", "", "hyphens"},
		{"QX12 3400|QX123400", assertion.TypeCode, "hyphens"},
		{"QX12 3400|QX123400", assertion.TypeText, ""},
		{"A+|A-", assertion.TypeCode, ""},
		{"Malmö|Malmo|Lund", "", ""},
	} {
		got := Advise(tie(strings.Split(c.values, "|")...), &assertion.Schema{Type: c.kind})
		if (got == nil) != (c.want == "") || got != nil && !strings.Contains(got.Difference, c.want) {
			t.Errorf("%s of the type %q: %+v, want %q", c.values, c.kind, got, c.want)
		}
	}
}

func TestFinalZerosGetAdviceWithoutADispute(t *testing.T) {
	short := v1.AnswerValue{Value: assertion.Number(4.5), Verdict: v1.VerdictSingleSource}
	padded := v1.AnswerValue{Value: assertion.Text("4.50"), Verdict: v1.VerdictConfirmed}
	for name, c := range map[string]struct {
		answer v1.Answer
		want   bool
	}{
		"many values":            {v1.Answer{Shown: []v1.AnswerValue{short, padded}}, true},
		"a change":               {v1.Answer{Shown: []v1.AnswerValue{short}, Previously: []v1.AnswerValue{padded}}, true},
		"a value that came back": {v1.Answer{Shown: []v1.AnswerValue{short}, Previously: []v1.AnswerValue{short}}, false},
		"a decision":             {v1.Answer{Verdict: v1.VerdictSettled, Shown: []v1.AnswerValue{short, padded}}, false},
		"no values":              {},
	} {
		if got := Advise(&c.answer, nil); (got != nil) != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
