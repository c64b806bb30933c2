package assertion

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

func genSchema() *rapid.Generator[*Schema] {
	return rapid.Custom(func(t *rapid.T) *Schema {
		p := &Schema{Name: "name " + genName().Draw(t, "name"), Description: genText().Draw(t, "description"),
			Aliases: rapid.SliceOfN(genName(), 0, 4).Draw(t, "aliases"), Values: rapid.SampledFrom([]string{"", ValuesOne, ValuesMany}).Draw(t, "values"),
			Type:  rapid.SampledFrom([]ValueType{"", TypeText, TypeNumber, TypeInteger, TypeBoolean, TypeEntity, TypeDate, TypeCode}).Draw(t, "type"),
			Decay: rapid.SampledFrom([]string{"", "class", "none", "180d"}).Draw(t, "decay"), Removed: rapid.Bool().Draw(t, "removed")}
		p.Changes = p.Values != ValuesMany && rapid.Bool().Draw(t, "changes")
		p.Prefer = rapid.SampledFrom([][]string{nil, {}, {"codes"}, {"b", Hash{1}.String(), "a"}}).Draw(t, "prefer")
		p.Lens = rapid.SampledFrom([]string{"", DefaultLens, "recency"}).Draw(t, "lens")
		if p.Changes {
			p.RivalsWithin = rapid.SampledFrom([]string{"", "0s", "90m"}).Draw(t, "rivals within")
		}
		p.Prefer = slices.Clone(p.Prefer)
		switch p.Type {
		case TypeNumber, TypeInteger:
			p.Unit, p.DecimalComma = rapid.SampledFrom([]string{"", "%", "mm[Hg]"}).Draw(t, "unit"), rapid.Bool().Draw(t, "comma")
			p.Tolerance = rapid.SampledFrom([]string{"", "0.5", "1%"}).Draw(t, "tolerance")
		case "", TypeText, TypeEntity:
			p.LooseText = rapid.Bool().Draw(t, "loose")
		case TypeDate:
			p.DateOrder = rapid.SampledFrom([]string{"", DateOrderDMY, DateOrderMDY}).Draw(t, "order")
		}
		if err := p.Normalize(); err != nil {
			t.Fatal(err)
		}
		return p
	})
}

func TestPredicateReadsBackFromJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := genSchema().Draw(t, "predicate")
		if err := p.Validate(); err != nil {
			t.Fatal(err)
		}
		text, err := json.Marshal(p)
		if err != nil {
			t.Fatal(err)
		}
		got, err := DecodeSchemaJSON(text)
		if err != nil {
			t.Fatalf("%v in %s", err, text)
		}
		if diff := cmp.Diff(p, got); diff != "" {
			t.Fatal(diff)
		}
	})
}

// The record's bytes are those of the log on every node of every version.
func TestGoldenPredicate(t *testing.T) {
	p, err := DecodeSchemaJSON([]byte(`{"name":"nausea_rate","description":"Part of the patients","aliases":["nausea incidence","nausea","nausea"],
		"type":"number","unit":"%","tolerance":"0.5","decay":"none","decimal_comma":true}`))
	if err != nil {
		t.Fatal(err)
	}
	record, err := p.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	text := func(s string) string { return fmt.Sprintf("%02x%x", 0x60+len(s), s) }
	want := "018b" + text("nausea_rate") + text("Part of the patients") + "82" + text("nausea") + text("nausea incidence") +
		text("number") + text("%") + text("one") + text("0.5") + text("none") + "f5" + text("") + "f4"
	if got := hex.EncodeToString(record); got != want {
		t.Errorf("%s, want %s", got, want)
	}
	swapped := strings.Replace(want, text("nausea")+text("nausea incidence"), text("nausea incidence")+text("nausea"), 1)
	b, err := hex.DecodeString(swapped)
	if err != nil {
		t.Fatal(err)
	}
	if err := new(Schema).UnmarshalBinary(b); codeOf(t, err) != CodeRecordInvalid {
		t.Errorf("aliases out of order: %v", err)
	}
}

func TestRecordOfAPredicateWithOptionalFields(t *testing.T) {
	const fields = "6170" + "60" + "80" + "60" + "60" + "636f6e65" + "60" + "60" + "f4" + "60" + "f4"
	record, err := (&Schema{Name: "p", Values: ValuesOne, Changes: true}).MarshalBinary()
	if got, want := hex.EncodeToString(record), "018c"+fields+"f5"; err != nil || got != want {
		t.Fatalf("%s, %v; want %s", got, err, want)
	}
	var p Schema
	if err := p.UnmarshalBinary(record); err != nil || !p.Changes {
		t.Errorf("read back as %+v, %v", p, err)
	}
	record[len(record)-1] = 0xf4
	if err := p.UnmarshalBinary(record); codeOf(t, err) != CodeRecordInvalid {
		t.Errorf("a second spelling of a description without changes: %v", err)
	}
	record, err = (&Schema{Name: "p", Values: ValuesOne, LooseText: true}).MarshalBinary()
	if got, want := hex.EncodeToString(record), "018d"+fields+"f4f5"; err != nil || got != want {
		t.Fatalf("%s, %v; want %s", got, err, want)
	}
	if err := p.UnmarshalBinary(record); err != nil || p.Changes || !p.LooseText {
		t.Errorf("read back as %+v, %v", p, err)
	}
	record[len(record)-1] = 0xf4
	if err := p.UnmarshalBinary(record); codeOf(t, err) != CodeRecordInvalid {
		t.Errorf("a second spelling of a description without loose_text: %v", err)
	}
}

func TestPredicateIsHeldToItsRules(t *testing.T) {
	many := make([]string, maxPredicateAliases+1)
	for i := range many {
		many[i] = fmt.Sprintf(`"a%d"`, i)
	}
	for fields, field := range map[string]string{
		`"name":""`: "name",
		`"name":"` + repeat("x", MaxNameBytes+1) + `"`:                          "name",
		`"name":"p","description":"` + repeat("x", 1025) + `"`:                  "description",
		`"name":"p","description":"\u0000"`:                                     "description",
		`"name":"p","aliases":["a\n"]`:                                          "aliases[0]",
		`"name":"p","aliases":["a","p"]`:                                        "aliases[1]",
		`"name":"p","aliases":[` + strings.Join(many, ",") + `]`:                "aliases",
		`"name":"p","type":"Number"`:                                            "type",
		`"name":"p","unit":"mg"`:                                                "unit",
		`"name":"p","type":"number","unit":"mm Hg"`:                             "unit",
		`"name":"p","type":"number","unit":"µg"`:                                "unit",
		`"name":"p","values":"two"`:                                             "values",
		`"name":"p","values":"many","changes":true`:                             "changes",
		`"name":"p","changes":true`:                                             "",
		`"name":"p","type":"date","loose_text":true`:                            "loose_text",
		`"name":"p","tolerance":"1"`:                                            "tolerance",
		`"name":"p","type":"number","tolerance":"100%"`:                         "tolerance",
		`"name":"p","type":"number","tolerance":"-1"`:                           "tolerance",
		`"name":"p","type":"number","tolerance":"NaN"`:                          "tolerance",
		`"name":"p","type":"text","decimal_comma":true`:                         "decimal_comma",
		`"name":"p","type":"number","date_order":"dmy"`:                         "date_order",
		`"name":"p","type":"date","date_order":"ymd"`:                           "date_order",
		`"name":"p","rivals_within":"1h"`:                                       "rivals_within",
		`"name":"p","changes":true,"rivals_within":"25h"`:                       "rivals_within",
		`"name":"p","changes":true,"rivals_within":"-1s"`:                       "rivals_within",
		`"name":"p","changes":true,"rivals_within":"1ms"`:                       "rivals_within",
		`"name":"p","prefer":["a",""]`:                                          "prefer[1]",
		`"name":"p","prefer":["a","` + SourceNamed("a").String() + `"]`:         "prefer[1]",
		`"name":"p","prefer":[` + strings.Join(many[:9], ",") + `]`:             "prefer",
		`"name":"p","prefer":[],"lens":""`:                                      "",
		`"name":"p","decay":"0d"`:                                               "decay",
		`"name":"p","decay":"36501d"`:                                           "decay",
		`"name":"p","decay":"180"`:                                              "decay",
		`"name":"p"`:                                                            "",
		`"name":"p","type":"number","unit":"%","tolerance":"1%","decay":"180d"`: "",
		`"name":"p","type":"date","date_order":"mdy","removed":true`:            "",
	} {
		p, err := DecodeSchemaJSON([]byte("{" + fields + "}"))
		if err != nil {
			t.Errorf("%s: %v", fields, err)
			continue
		}
		err = p.Validate()
		if field == "" {
			if err != nil {
				t.Errorf("%s: %v", fields, err)
			}
			continue
		}
		if codeOf(t, err) != CodePredicateInvalid || err.(*Error).Field != field || err.(*Error).Fix == "" {
			t.Errorf("%s: %v, want a fault of %s", fields, err, field)
		}
	}
	for text, want := range map[string]string{`{}`: CodeMissingField, `{"name":"p","Unit":"mg"}`: CodeUnknownField,
		`{"name":"p","name":"q"}`: CodeDuplicateField, `{"name":"p","aliases":"a"}`: CodeInvalidField, `{"name":"p","aliases":[1]}`: CodeInvalidField} {
		if _, err := DecodeSchemaJSON([]byte(text)); codeOf(t, err) != want {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestEntriesOfNewerFormats(t *testing.T) {
	for want, entries := range map[uint16][]Entry{1: {&Assertion{}, &Vote{}, &Supersession{Type: Retracts}, &Admitted{Entry: &Alias{}}},
		3: {&Schema{}, &Settlement{}, &Correction{}, &Supersession{Type: Restores}, &Admitted{Entry: &Schema{}}},
		5: {&Schema{Changes: true}, &Schema{LooseText: true}, &Admitted{Entry: &Schema{Changes: true}}},
		8: {&Schema{Type: TypeCode, LooseText: true, Lens: "recency"}},
		6: {&Schema{Type: TypeInteger}, &Schema{Prefer: []string{}}, &Schema{Lens: "recency"}, &Schema{Changes: true, RivalsWithin: "1h"}}} {
		for _, e := range entries {
			if got := FormatOf(e); got != want {
				t.Errorf("%s needs command format %d, not %d", e.Kind(), want, got)
			}
		}
	}
	for _, k := range []Kind{KindAdmitted, KindCorrection} {
		if _, err := ParseKind(k.String()); err == nil {
			t.Errorf("%s is read as the name of a kind", k)
		}
	}
}
