package assertion

import (
	"reflect"
	"slices"
	"testing"
)

func TestNamesAreFoundAsWholeWords(t *testing.T) {
	for _, c := range []struct {
		name, text string
		want       bool
	}{
		{"jane_doe", "see Jane Doe's file", true},
		{"Jane Doe", "jane.doe@example.org", true},
		{"Jane Doe", "JANEDOE", true},
		{"Jane Doe", "Jane Doerr", false},
		{"Jane Doe", "Maryjane Doe", false},
		{"Jane Doe", "Jane Doe-Smith", false}, // the exception
		{"Jane Doe", "Jane Doe-Smith met Jane Doe", true},
		{"Jane Doe", `{"note":"100%\nJane\tDoe"}`, true},
		{"José Müller", "https://example.org/Jos%C3%A9%20M%C3%BCller", true},
		{"José Müller", "Jose\u0301 Muller", true},
		{"Νίκος", "ΝΊΚΟΣ", true},
		{"王小明", "患者王小明的病历", true},
		{"김민수", "김민수는", true},
		{"김민수", "김민숙", false},
		{"patient:1", "patient:12", false},
		{"item_1_11", "item_11_1", false},
		{"Ina", "ask Ina", true},
		{"Ina", "lives in a house", false},
		{"Isa", "is_a", false},
		{"Li Na", "li_na won", true},
		{"Li Na", "Lina won", false},
		{"P-7731", "see P7731", true},
		{"42", "42 years", false},
		{"李", "行李", false},
		{"李娜", "李娜的病历", true},
		{"---", "---", false},
	} {
		m := NewNameMatcher(HashName(c.name))
		m.Except(HashName("Jane Doe-Smith"))
		if got := m.Mentions(c.text); got != c.want {
			t.Errorf("%q in %q: %t, want %t", c.name, c.text, got, c.want)
		}
	}
}

func TestRecordsOfErasures(t *testing.T) {
	for _, e := range []Entry{
		&Erasure{ID: "a", Part: 7, Reason: "r", Names: []NameHash{HashName("n")}, Claims: []Hash{{1}},
			Redactions: []Redaction{{Position{3, 4}, Hash{2}, 5}}},
		&Erasure{ID: "a", Reason: "r", Words: HashWords("Jane Doe")},
		&Erasure{ID: "a", Reason: "r", Claims: []Hash{{1}}, Beside: []Hash{{2}}},
		&Erasure{ID: "a", Reason: "r", Blocks: []Block{{BlockPrefix, Hash{1}, 6}}},
		&Erasure{ID: "a", Reason: "r", Words: HashWords("Jane Doe"), Lifts: []Block{{Of: BlockValue}}},
		&Erasure{ID: "a", Reason: "r", Expired: &ExpiredClaims{Until: 9, History: Hash{1}, Erased: []Block{{BlockPrefix, Hash{2}, 6}},
			InTeam: []Block{{Of: BlockValue}}, Kept: []NameHash{HashName("n")}}},
		TombstoneOf(&Supersession{Superseded: Hash{1}, Type: Retracts, Timestamp: 9}),
	} {
		record, _ := e.MarshalBinary()
		if got, err := DecodeEntry(e.Kind(), record); err != nil || !reflect.DeepEqual(got, e) || FormatOf(e) < ErasureFormat {
			t.Errorf("%+v came back as %+v, %v", e, got, err)
		}
		for end := range record {
			if _, err := DecodeEntry(e.Kind(), record[:end]); err == nil {
				t.Errorf("the first %d bytes of a %s were accepted", end, e.Kind())
			}
		}
	}
}

func TestTheLimitsOfBlocks(t *testing.T) {
	full := slices.Repeat([]Block{{Of: BlockValue}}, MaxBlocks+1)
	for i, blocks := range [][]Block{full[1:], full, {{Of: "other"}}, {{Of: BlockName, Length: 1 << 16}}} {
		for _, e := range []*Erasure{{ID: "a", Reason: "r", Blocks: blocks}, {ID: "a", Reason: "r", Lifts: blocks}} {
			record, _ := e.MarshalBinary()
			_, err := DecodeEntry(KindErasure, record)
			if valid := i == 0; (err == nil) != valid || (e.Validate() == nil) != valid || FormatOf(e) != BlockFormat || e.Erases() {
				t.Errorf("case %d: %v, %v", i, err, e.Validate())
			}
		}
	}
}
