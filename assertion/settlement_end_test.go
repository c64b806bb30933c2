package assertion

import (
	"encoding/hex"
	"errors"
	"reflect"
	"testing"
)

const march2030 = 1_898_553_600

func TestTheEndOfADecisionIsReadAsThatOfAClaim(t *testing.T) {
	for written, want := range map[string]uint64{
		`"2030-03-01"`: march2030, `"2030-03"`: march2030, `"2030-03-01T02:00:00+02:00"`: march2030, `1898553600`: march2030,
		`"2030"`: 1_893_456_000, `2030`: 1_893_456_000,
		`"soon"`: 0, `""`: 0, `"1969"`: 0, `"1970"`: 0, `0`: 0, `30`: 0, `-1`: 0, `1.5`: 0, `true`: 0, `1898553600000`: 0,
	} {
		s, err := DecodeSettlementJSON([]byte(`{"subject":"s","predicate":"p","value":{"type":"Number","value":1},"reason":"r","valid_until":` + written + `}`))
		if err == nil {
			err = s.Validate()
		}

		fault, refused := errors.AsType[*Error](err)
		if want == 0 && (!refused || fault.Field != "valid_until") || want != 0 && (err != nil || s.ValidUntil != want) {
			t.Errorf("%s gives %+v and %v, want %d", written, s, err, want)
		}
	}

	if err := (&Settlement{Subject: "s", Predicate: "p", Reason: "r", ValidUntil: march2030}).Validate(); err == nil {
		t.Error("a reopening may have an end")
	}
}

func TestOnlyADecisionWithAnEndHasANewRecord(t *testing.T) {
	plain := &Settlement{Subject: "s", Predicate: "p", Value: new(Boolean(true)), Reason: "r"}
	for _, s := range []*Settlement{plain, itemizedSettlement()} {
		without, _ := s.MarshalBinary()
		s.ValidUntil = march2030
		with, _ := s.MarshalBinary()

		// After the version byte, the array has one more element.
		want := hex.EncodeToString(append([]byte{without[0], without[1] + 1}, without[2:]...)) + "1a7129a100"
		if got := hex.EncodeToString(with); got != want {
			t.Errorf("the record is %s, want %s", got, want)
		}

		record, _ := s.If(7).MarshalBinary()
		several, err := DecodeEntry(KindSettlements, record)
		if err != nil || !reflect.DeepEqual(several.(*Settlements).Settlement(0), s) {
			t.Errorf("%+v comes back from its record as %+v: %v", s, several, err)
		}
		if FormatOf(s) != 12 || FormatOf(s.If(7)) != 12 {
			t.Errorf("it needs the cluster versions %d and %d", FormatOf(s), FormatOf(s.If(7)))
		}

		if err := new(Settlement).UnmarshalBinary(append(with[:len(with)-5], 0)); err == nil {
			t.Error("a decision without an end has a second record")
		}
	}
}

func TestAnErasedDecisionLosesItsEnd(t *testing.T) {
	s := &Settlement{Subject: "s", Predicate: "p", Value: new(Text("Janet")), Reason: "r", ValidUntil: march2030}
	Redact(s, FieldOfDecided(0))

	record, _ := s.MarshalBinary()
	if err := errors.Join(s.Validate(), new(Settlement).UnmarshalBinary(record)); err != nil || s.Value != nil {
		t.Errorf("%+v is no reopening: %v", s, err)
	}
}
