package assertion

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"
)

func settlementWithState() *Settlement {
	s := itemizedSettlement()
	s.Basis.State = &DecisionState{At: 9, Within: "pi", Stated: true, Known: true, Listed: true,
		Values: []ValueState{{Support: 0.5, For: []Hash{{1}}}, {Against: []Hash{{2}, {3}}}}}
	return s
}

func TestTheStateOfADecisionSurvivesItsEncodings(t *testing.T) {
	for _, team := range []string{"", "p"} {
		s := settlementWithState()
		s.Basis.Team = team
		record, _ := s.MarshalBinary()
		if again, err := DecodeEntry(KindSettlement, record); err != nil || !reflect.DeepEqual(again, s) {
			t.Errorf("%+v comes back from its record as %+v: %v", s, again, err)
		}
		text, _ := json.Marshal(s)
		if again, err := DecodeSettlementJSON(text); err != nil || !reflect.DeepEqual(again, s) || again.Validate() != nil {
			t.Errorf("%s comes back as %+v: %v", text, again, err)
		}
		if bare := s.WithoutState(); FormatOf(s) != 7 || FormatOf(s.If(1)) != 7 || FormatOf(bare) != 6 {
			t.Errorf("it needs the formats %d and %d, and %d without its state", FormatOf(s), FormatOf(s.If(1)), FormatOf(bare))
		}
	}
}

func TestTheStateOfADecisionIsChecked(t *testing.T) {
	for name, edit := range map[string]func(*DecisionState){
		"too few values":         func(s *DecisionState) { s.Values = s.Values[:1] },
		"too many claims":        func(s *DecisionState) { s.Values[0].For = make([]Hash, MaxStateClaims) },
		"claims without a list":  func(s *DecisionState) { s.Listed = false },
		"a negative support":     func(s *DecisionState) { s.Values[0].Support = -1 },
		"an infinite support":    func(s *DecisionState) { s.Values[0].Support = math.Inf(1) },
		"a prefix that is wrong": func(s *DecisionState) { s.Within = "\x00" },
	} {
		s := settlementWithState()
		edit(s.State())
		if s.Validate() == nil {
			t.Errorf("a state with %s is valid", name)
		}
	}
}

func TestAnErasedValueTakesItsPartOfTheState(t *testing.T) {
	s := settlementWithState()
	s.drop(Text("egg"))
	if want := settlementWithState().State().Values[1:]; s.Validate() != nil || !reflect.DeepEqual(s.State().Values, want) {
		t.Errorf("without its first value, the state is %+v: %v", s.State(), s.Validate())
	}
	s.drop(Text("nuts"))
	if s.Validate() != nil || s.State() != nil {
		t.Errorf("with only a kept value, the state is %+v: %v", s.State(), s.Validate())
	}
}
