package match_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/match"
)

// residents makes up the values of people: first name, last name, street, date of birth and telephone.
func residents(n int) (people [][]string) {
	dice := rand.New(rand.NewPCG(1, 1))
	word := func() string {
		letters := make([]byte, 8)
		for i := range letters {
			letters[i] = byte('a' + dice.IntN(26))
		}
		return string(letters)
	}
	for range n {
		born := fmt.Sprintf("19%d-%02d-%02d", 40+dice.IntN(60), 1+dice.IntN(12), 1+dice.IntN(28))
		people = append(people, []string{word(), word(), word() + " " + word(), born, word() + " Phone 12"})
	}
	return people
}

const residentColumns = "first|last|street|born|model"

// twoLists has 200 people in both sources. The source b has other values for the first few of them.
func twoLists(few int, change func(values, other []string)) match.Input {
	people := residents(400)
	var rows []string
	for i, values := range people[:200] {
		rows = append(rows, fmt.Sprintf("a%d|%s", i, strings.Join(values, "|")))
		if i < few {
			change(values, people[200+i])
		}
		rows = append(rows, fmt.Sprintf("b%d|%s", i, strings.Join(values, "|")))
	}
	return input(residentColumns, rows...)
}

func TestAPlainContradictionGoesToAPerson(t *testing.T) {
	moves := func(v, other []string) { v[2] = other[2] }
	for name, c := range map[string]struct {
		few    int
		change func(values, other []string)
		where  string // is empty if the pairs are joined
	}{
		"couples":           {20, func(v, other []string) { v[0], v[3] = other[0], other[3] }, "first and born"},
		"twins":             {20, func(v, other []string) { v[0] = other[0] }, "first"},
		"fathers and sons":  {20, func(v, other []string) { v[3] = other[3] }, "born"},
		"the next model":    {20, func(v, _ []string) { v[4] = strings.Replace(v[4], "12", "13", 1) }, "model"},
		"hardly any move":   {3, moves, "street"},
		"many move":         {20, moves, ""},
		"typing errors":     {20, func(v, _ []string) { v[0] = v[0][1:] }, ""},
		"initials":          {20, func(v, _ []string) { v[0] = v[0][:1] + "." }, ""},
		"missing values":    {20, func(v, _ []string) { v[3] = "" }, ""},
		"swapped names":     {20, func(v, _ []string) { v[0], v[1] = v[1], v[0] }, ""},
		"dates seldom fit":  {120, func(v, other []string) { v[3] = other[3] }, ""},
		"nothing different": {0, nil, ""},
	} {
		result := run(t, twoLists(c.few, c.change))
		waiting := c.few
		if c.where == "" {
			waiting = 0
		}
		if len(result.Groups) != 200-waiting || len(result.Doubts) != waiting {
			t.Errorf("%s: %d pairs are joined and %d wait, want %d to wait", name, len(result.Groups), len(result.Doubts), waiting)
		}
		for _, d := range result.Doubts {
			if !strings.HasSuffix(d.Reason, "They clearly differ in "+c.where+", where sure pairs nearly always agree.") {
				t.Errorf("%s: the reason is %q", name, d.Reason)
			}
		}
	}
}

func TestANumberInANameContradictsEvenInATinyFile(t *testing.T) {
	in := input("name", "a1|Acme Galaxy Pocket Phone 12 black edition", "b1|Acme Galaxy Pocket Phone 13 black edition", "a2|Globex Lamp", "b2|Globex Lamp")
	if got := outcome(in, run(t, in)); got != "a1?b1 a2+b2" {
		t.Errorf("got %q", got)
	}
}

func TestARecordWithoutTheValueDoesNotJoinTwoThatContradict(t *testing.T) {
	in := twoLists(1, func(v, other []string) { v[3] = other[3] })
	for _, r := range slices.Clone(in.Records) {
		if r.Source == "a" {
			values := slices.Clone(r.Values)
			values[3] = ""
			in.Records = append(in.Records, match.Record{Source: "c", ID: "c" + r.ID[1:], Values: values})
		}
	}
	got := strings.Fields(outcome(in, run(t, in)))
	if slices.Contains(got, "a0+b0+c0") || !slices.Contains(got, "a1+b1+c1") {
		t.Errorf("got %v", got[:4])
	}
}

func TestAnAnswerOverrulesAContradiction(t *testing.T) {
	in := twoLists(1, func(v, other []string) { v[3] = other[3] })
	in.Same = []match.Pair{{0, 1}}
	if result := run(t, in); len(result.Groups) != 200 || len(result.Doubts) > 0 {
		t.Errorf("%d pairs are joined, and %d wait", len(result.Groups), len(result.Doubts))
	}
}

func TestARowIsFollowedAlthoughARareChangeHasHitIt(t *testing.T) {
	people, columns := residents(51), strings.Split(residentColumns, "|")
	var after [][]string
	for _, values := range people[:50] {
		after = append(after, slices.Clone(values))
	}
	after[7][3] = people[50][3]
	earlier, err := match.Follow(t.Context(), columns, columns, people[:50], after)
	if err != nil || earlier[7] != 7 {
		t.Errorf("got %v and %v", earlier, err)
	}
}
