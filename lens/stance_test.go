package lens_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

func TestStances(t *testing.T) {
	many, changing := &assertion.Schema{Values: assertion.ValuesMany}, &assertion.Schema{Changes: true}
	for name, c := range map[string]struct {
		description *assertion.Schema
		claims      []string
		want        string // with and against, for each source in the order of the claims
	}{
		"alone":               {nil, []string{"a: 1"}, "0:0"},
		"equal values":        {nil, []string{"a: 42 days", "b: 6 weeks", "c: 9 days"}, "1:1 1:1 0:2"},
		"a range":             {nil, []string{"a: 15 mg", "b: 10-20 mg", "c: 30 mg"}, "1:1 1:1 0:2"},
		"unknown":             {nil, []string{"a: red", "b: unknown", "c: unknown"}, "0:0 0:0 0:0"},
		"denials":             {nil, []string{"a: red", "b: not red", "c: not Red", "d: not blue"}, "0:2 1:1 1:1 0:0"},
		"a denied range":      {nil, []string{"a: 15 mg", "b: not 10-20 mg"}, "0:1 0:1"},
		"lists":               {nil, []string{"a: soy + nuts", "b: nuts + soy", "c: soy"}, "1:1 1:1 0:2"},
		"many values":         {many, []string{"a: gout", "b: acne", "c: gout + flu", "d: not acne"}, "1:0 0:1 1:0 0:1"},
		"a replaced value":    {nil, []string{"a 9d: red", "b: blue", "a: blue"}, "1:0 1:0"},
		"a copy":              {nil, []string{"a: red", "b copies=0: red", "c: blue"}, "0:1 0:1 0:1"},
		"a denial by two":     {nil, []string{"a: not red", "b: not red"}, "1:0 1:0"},
		"a list with a range": {nil, []string{"a: 15 mg", "b: 10-20 mg + 30 mg"}, "0:1 0:1"},
		"two readers":         {nil, []string{"a: red", "a by=ben: red", "b: red"}, "1:0 1:0"},
		"an overtaken value":  {changing, []string{"a 9d: 100", "b: 120"}, "0:1 0:1"},
	} {
		claims := told(t, c.claims...)
		in := lens.Weigh("s", "p", claims, claims[len(claims)-1].Timestamp, lens.Grouping{}, lens.Rules{Description: c.description})
		first := func(s lens.Stance) int {
			return slices.IndexFunc(claims, func(c *assertion.Claim) bool { return c.SourceHash == s.Source })
		}
		stances := in.Stances()
		slices.SortFunc(stances, func(a, b lens.Stance) int { return first(a) - first(b) })
		var got []string
		for _, s := range stances {
			got = append(got, fmt.Sprintf("%d:%d", s.With, s.Against))
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestASourceAgreesWithAtLeastHalf(t *testing.T) {
	for _, c := range []struct {
		with, against    int
		compared, agrees bool
	}{{0, 0, false, false}, {1, 0, true, true}, {0, 1, true, false}, {2, 2, true, true}, {1, 2, true, false}} {
		if s := (lens.Stance{With: c.with, Against: c.against}); s.Compared() != c.compared || s.Agrees() != c.agrees {
			t.Errorf("%+v: Compared = %t, Agrees = %t", s, s.Compared(), s.Agrees())
		}
	}
}

func TestAStanceListsEachClaimOnce(t *testing.T) {
	claims := story(t, "a 9d: v|a also=ben: x + y")
	in := weigh(claims, lens.Rules{})
	if s := in.Stances(); len(s) != 1 || !slices.Equal(s[0].Claims, []*assertion.Claim{claims[2], claims[1]}) {
		t.Errorf("%+v", s)
	}
}
