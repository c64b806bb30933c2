package match

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/lens/measure"
)

func TestWhatASharedCodeJoins(t *testing.T) {
	duplicates := Input{Duplicates: map[string]bool{"a": true}}
	for name, c := range map[string]struct {
		// Each record has its source, name, code and country.
		records, want string
		in            Input
	}{
		"unlike names":                 {"a,Vienna,X1, b,Wien,x1,", "[[0 1]]", Input{}},
		"an empty code":                {"a,Vienna,, b,Zug,,", "[]", Input{}},
		"two things of one source":     {"a,Vienna,1, a,Graz,1, b,Zug,1, c,Ely,1,", "[]", Input{}},
		"two that are called the same": {"a,Vienna,1, a,Graz,1, b,Zug,1,", "[[0 1 2]]", Input{Same: []Pair{{0, 1}}}},
		"duplicates":                   {"a,Vienna,1, a,Vienna,1, b,Zug,1,", "[[0 1 2]]", duplicates},
		"two things among duplicates":  {"a,Vienna,1, a,Graz,1, b,Zug,1,", "[]", duplicates},
		"values that must be equal":    {"a,Vienna,1,AT b,Wien,1,US", "[]", Input{}},
		"the answer different":         {"a,Vienna,1, b,Wien,1,", "[]", Input{Different: []Pair{{0, 1}}}},
		"the answer same on another":   {"a,Vienna,1, b,Wien,1, b,Zug,,", "[[0 2]]", Input{Same: []Pair{{0, 2}}}},
		"an earlier partner":           {"a,Vienna,1, b,Wien,1, b,Vienna,,", "[[0 1]]", Input{Groups: [][]int{{0, 2}}}},
		"different codes":              {"a,Vienna,1, b,Vienna,2,", "[[0 1]]", Input{}},
		"more than fit into a row":     {"a,Vienna,1, b,Zug,1, c,Ely,1,", "[]", Input{MaxGroup: 2}},
	} {
		c.in.Columns = []string{"name"}
		for text := range strings.FieldsSeq(c.records) {
			cells := strings.Split(text, ",")
			c.in.Records = append(c.in.Records, Record{Source: cells[0], Values: cells[1:2], Codes: cells[2:3], Equal: cells[3:]})
		}
		got, err := Match(t.Context(), c.in)
		for _, members := range got.Groups {
			slices.Sort(members)
		}
		if err != nil || fmt.Sprint(got.Groups) != c.want {
			t.Errorf("%s: the groups are %v, %v; want %s", name, got.Groups, err, c.want)
		}
	}
}

func TestNumbersWithinAToleranceAreTheSame(t *testing.T) {
	tolerance, err := measure.ParseTolerance("0.1")
	if err != nil {
		t.Fatal(err)
	}
	for other, want := range map[string]bool{"1.7": true, "1.9": true, "1.91": false} {
		m := newMatcher(Input{Columns: []string{"height"}, Tolerances: map[string]measure.Tolerance{"height": tolerance},
			Records: []Record{{Source: "a", Values: []string{"1.8"}}, {Source: "b", Values: []string{other}}}})
		a, b := &m.records[0], &m.records[1]
		if agreement, _ := m.agreement(a, b, 0); (agreement == 1) != want || (m.relate(a, b, feature{}) == equal) != want {
			t.Errorf("1.8 and %s: %s", other, m.describe(a, b))
		}
	}
}
