package assertion

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"
)

func itemizedSettlement() *Settlement {
	return &Settlement{Subject: "pie", Predicate: "contains", Value: new(Text("egg")), Also: []DecidedValue{{Text("nuts"), true}}, Reason: "asked", Evidence: []Hash{{1}},
		Basis: &DecisionBasis{Kept: []DecidedValue{{Text("soy"), false}}, Sourced: []bool{true, false}, Against: []uint64{0, 300}, Lapsed: []Hash{{1}}}}
}

func TestAnItemizedDecisionSurvivesItsEncodings(t *testing.T) {
	old := &Settlement{Subject: "pie", Predicate: "contains", Value: new(Text("egg")), Reason: "asked"}
	denial := *old
	denial.Denied = true
	for s, format := range map[*Settlement]uint16{itemizedSettlement(): 6, &denial: 6, old: 3} {
		record, _ := s.If(7).MarshalBinary()
		several, err := DecodeEntry(KindSettlements, record)
		if err != nil || !reflect.DeepEqual(several.(*Settlements).Settlement(0), s) {
			t.Errorf("%+v comes back from its record as %+v: %v", s, several, err)
		}
		text, _ := json.Marshal(s)
		if again, err := DecodeSettlementJSON(text); err != nil || !reflect.DeepEqual(again, s) || again.Validate() != nil {
			t.Errorf("%s comes back as %+v: %v", text, again, err)
		}
		if FormatOf(s) != format || FormatOf(s.If(7)) != max(format, conditionFormat) {
			t.Errorf("%s needs the formats %d and %d", text, FormatOf(s), FormatOf(s.If(7)))
		}
	}
}

func TestTheValuesOfADecisionAreChecked(t *testing.T) {
	for name, edit := range map[string]func(*Settlement){
		"a reopening with values": func(s *Settlement) { s.Value = nil },
		"accepted and denied":     func(s *Settlement) { s.Also[0].Value = *s.Value },
		"a basis of other values": func(s *Settlement) { s.Also = nil },
		"an empty value":          func(s *Settlement) { s.Also[0].Value = ObjectValue{} },
		"too long":                func(s *Settlement) { s.Also[0].Value = Text(fmt.Sprintf("%040000d", 1)) },
		"too many": func(s *Settlement) {
			for i := range maxDecidedValues - 2 {
				s.Basis.Kept = append(s.Basis.Kept, DecidedValue{Value: Number(float64(i))})
			}
		},
	} {
		s := itemizedSettlement()
		edit(s)
		if s.Validate() == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestErasingAValueLeavesTheRestOfADecision(t *testing.T) {
	for erased, want := range []string{"egg, not nuts, soy", "not nuts, soy", "egg, soy", "soy", "egg, not nuts", "not nuts", "egg", ""} {
		s, fields := itemizedSettlement(), uint64(0)
		for i := range 3 {
			fields |= uint64(erased>>i&1) * FieldOfDecided(i)
		}
		Redact(s, fields)
		record, _ := s.MarshalBinary()
		if got := DecidedText(s.Standing(), ObjectValue.String); got != want || s.Reason != "asked" || s.Validate() != nil || new(Settlement).UnmarshalBinary(record) != nil {
			t.Errorf("erasing %03b leaves %q, want %q: %v", erased, got, want, s.Validate())
		}
	}
	if FieldOfDecided(maxDecidedValues-1) >= OnlyAuthority {
		t.Error("the last value has no bit of its own")
	}
}
