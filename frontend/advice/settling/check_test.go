package settling_test

import (
	"context"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/settling"
)

type node struct{ known v1.Predicate }

func (n node) Predicate(context.Context, string, client.Consistency) (*v1.Predicate, error) {
	return &n.known, nil
}

func TestObjections(t *testing.T) {
	mg := v1.Predicate{Description: &assertion.Schema{Type: assertion.TypeNumber, Unit: "mg"}}
	stated := func(types map[string]int) v1.Predicate { return v1.Predicate{Claims: 2, Types: types} }
	for _, c := range []struct {
		known                v1.Predicate
		verdict, value, want string
	}{
		{v1.Predicate{}, v1.VerdictNone, "48", `no claim or description has the predicate "dos" (did you mean`},
		{v1.Predicate{}, v1.VerdictChallenged, "48", ""},
		{mg, v1.VerdictNone, "0.1 g", ""},
		{mg, v1.VerdictTied, "unknown", ""},
		{mg, v1.VerdictTied, "3 km", "the type number in mg"},
		{stated(map[string]int{"Number": 2}), v1.VerdictTied, "48", ""},
		{stated(map[string]int{"Number": 2}), v1.VerdictTied, "4o", "the type number"},
		{stated(map[string]int{"Boolean": 2}), v1.VerdictTied, "maybe", "the type boolean"},
		{stated(map[string]int{"Number": 1, "Text": 1}), v1.VerdictTied, "4o", ""},
	} {
		s := &assertion.Settlement{Subject: "drug", Predicate: "dos", Value: new(assertion.Text("none")), Also: []assertion.DecidedValue{{Value: assertion.Text(c.value)}}}
		now := &v1.AnswerResponse{Answer: v1.Answer{Verdict: c.verdict}, DidYouMean: []v1.Suggestion{{Subject: "drug", Predicate: "dose"}}}
		if got, err := settling.Objection(t.Context(), node{c.known}, s, now); err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestANumberOrBooleanDoesNotFitAmongWords(t *testing.T) {
	for _, c := range []struct {
		stated  string
		value   assertion.ObjectValue
		refused bool
	}{
		{"Graz", assertion.Number(5), true},
		{"Graz", assertion.Boolean(true), true},
		{"50 mg", assertion.Boolean(true), true},
		{"Graz", assertion.Text("5"), false},
		{"50 mg", assertion.Number(5), false},
		{"no", assertion.Boolean(true), false},
		{"unknown", assertion.Number(5), false},
	} {
		now := &v1.AnswerResponse{Answer: v1.Answer{Verdict: v1.VerdictSingleSource, Shown: []v1.AnswerValue{{Value: assertion.Text(c.stated)}}}}
		got, err := settling.Objection(t.Context(), node{v1.Predicate{Claims: 1, Types: map[string]int{"Text": 1}}}, &assertion.Settlement{Predicate: "p", Value: &c.value}, now)
		if err != nil || strings.Contains(got, "have the type text") != c.refused {
			t.Errorf("%v beside %q: %q, %v", c.value, c.stated, got, err)
		}
	}
}

func TestADenialAloneCautionsThatItDropsTheRestOfAList(t *testing.T) {
	value := func(text string, denied bool) assertion.DecidedValue {
		return assertion.DecidedValue{Value: assertion.Text(text), Denied: denied}
	}
	now := &v1.AnswerResponse{Answer: v1.Answer{Shown: []v1.AnswerValue{{Value: assertion.Text("soy"), Text: "soy"}, {Value: assertion.Text("milk"), Text: "milk"}}}}
	for _, c := range []struct {
		values  string
		decided []assertion.DecidedValue
		want    string
	}{
		{assertion.ValuesOne, []assertion.DecidedValue{value("SOY", true)}, `leaves out "milk"`},
		{assertion.ValuesOne, []assertion.DecidedValue{value("soy", true), value("milk", true)}, ""},
		{assertion.ValuesOne, []assertion.DecidedValue{value("soy", true), value("egg", false)}, ""},
		{assertion.ValuesMany, []assertion.DecidedValue{value("soy", true)}, ""},
	} {
		s := &assertion.Settlement{Subject: "cake", Predicate: "allergens"}
		s.SetValues(c.decided)
		got, err := settling.Caution(t.Context(), node{v1.Predicate{Description: &assertion.Schema{Values: c.values}}}, s, now)
		if err != nil || !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}

func TestAValueThatNoSourceStatesIsNamed(t *testing.T) {
	value := func(text string) v1.AnswerValue {
		return v1.AnswerValue{Value: assertion.Text(text), Text: text, Voices: 1}
	}
	decided, denied := value("cow"), value("yak")
	decided.Voices, denied.Denied = 0, true
	for _, c := range []struct {
		value    string
		unlisted bool
		want     string
	}{
		{"shep", false, `no source states "shep" (they state "sheep", "goat")`},
		{"cow", false, `no source states "cow" (they state "sheep", "goat")`},
		{"yak", false, `no source states "yak" (they state "sheep", "goat")`},
		{"Goat", false, ""},
		{"shep", true, ""},
	} {
		now := &v1.AnswerResponse{Answer: v1.Answer{Shown: []v1.AnswerValue{decided}, Against: []v1.AnswerValue{value("sheep"), value("goat"), denied}}}
		if c.unlisted {
			now.Unlisted = 1
		}
		if got, err := settling.Unstated(t.Context(), node{}, &assertion.Settlement{Value: new(assertion.Text(c.value))}, now); err != nil || got != c.want {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}
