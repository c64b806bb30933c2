package lens_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/lens"
)

func TestWhichConstraintHolds(t *testing.T) {
	for _, c := range []struct {
		mustUse, forbidden, requires string
		want                         []string
		conflicts                    int
	}{
		{"a sure=0.4: v|b: w", "a sure=0.4: x|b: y", "c: u", []string{"must_use w", "must_use v", "forbidden y", "forbidden x", "requires u"}, 0},
		{"a: y|b: x", "", "", []string{"must_use x", "must_use y"}, 0},
		{"a: x", "b: x", "", []string{"forbidden x"}, 1},
		{"a: x", "", "b: x", []string{"must_use x"}, 0},
		{"a sure=0.4: x", "b sure=0.7: x", "c sure=0.5: x", []string{"requires x"}, 1},
		{"a sure=0: x", "b sure=0: y", "c sure=0: z", []string{"must_use x", "forbidden y", "requires z"}, 0},
	} {
		inputs := map[string]lens.Input{}
		for predicate, claims := range map[string]string{lens.MustUse: c.mustUse, lens.Forbidden: c.forbidden, lens.Requires: c.requires} {
			if claims != "" {
				inputs[predicate] = weigh(story(t, claims), lens.Rules{})
			}
		}
		r, err := lens.ConstraintsOf(inputs, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, constraint := range r.Constraints {
			got = append(got, fmt.Sprint(constraint.Verdict, " ", constraint.Object))
		}
		if !slices.Equal(got, c.want) || len(r.Conflicts) != c.conflicts {
			t.Errorf("got %q with the conflicts %q, want %q with %d", got, r.Conflicts, c.want, c.conflicts)
		}
	}
}

func TestOnlyADenialContestsAConstraint(t *testing.T) {
	claims := story(t, "a: x|b sure=0.5: y|c sure=0.4: not y")
	if r := resolve(t, "constraints", lens.FromClaims("app", lens.MustUse, claims[:2], at, lens.Grouping{})); r.Conflict != (lens.Conflict{Status: lens.Unanimous}) {
		t.Errorf("version 1: %+v", r.Conflict)
	}
	for want, in := range map[lens.Status]lens.Input{
		lens.Unanimous: lens.Read("app", lens.MustUse, claims, at, lens.Grouping{}, lens.Rules{}),
		lens.Contested: lens.Weigh("app", lens.MustUse, claims, at, lens.Grouping{}, lens.Rules{}),
	} {
		r := resolve(t, "constraints", in)
		if r.Conflict.Status != want || r.Confidence != 1 || (r.RunnersUp[0].Denied.Voices == 1) != (in.Version >= lens.RulesV3) {
			t.Errorf("version %d: %+v", in.Version, r)
		}
		if in.Version == lens.RulesV2 && r.Explanation.Decision != `2 constraints by 2 voices; "x" has the largest support` {
			t.Error(r.Explanation.Decision)
		}
	}
}

func TestAgeingLetsNoGuessDecideAConstraint(t *testing.T) {
	const old, guess = "a Anecdotal 400d sure=1: ", "g Anecdotal sure=0.1: "
	for _, c := range []struct{ name, mustUse, forbidden, requires, want string }{
		{"a guess asks for it", guess + "x", old + "x", "", "[forbidden x]"},
		{"two guesses ask for it", guess + "x", old + "x", "h Anecdotal sure=0.2: x", "[forbidden x]"},
		{"a guess forbids it", "", guess + "x", old + "x", "[requires x]"},
		{"a guess denies it", "", old + "x|" + guess + "not x", "", "[forbidden x]"},
		{"a guess against a denial", old + "not x|" + guess + "x", "", "", "[]"},
		{"half as sure is no guess", "g Anecdotal sure=0.5: x", old + "x", "", "[must_use x]"},
		{"a sure denial", "", old + "x|b Anecdotal sure=0.9: not x", "", "[]"},
		{"it wins without ageing", "g Regulatory sure=0.4: x", old + "x", "", "[must_use x]"},
		{"a denied value takes no part", guess + "x", old + "x", "b Expert: x|c Regulatory: not x", "[forbidden x]"},
	} {
		inputs := map[string]lens.Input{}
		for predicate, lines := range map[string]string{lens.MustUse: c.mustUse, lens.Forbidden: c.forbidden, lens.Requires: c.requires} {
			if lines != "" {
				inputs[predicate] = lens.Weigh("app", predicate, story(t, lines), at, lens.Grouping{}, lens.Rules{})
			}
		}
		r, err := lens.ConstraintsOf(inputs, nil)
		var got []string
		for _, constraint := range r.Constraints {
			got = append(got, fmt.Sprint(constraint.Verdict, " ", constraint.Object))
		}
		if err != nil || fmt.Sprint(got) != c.want {
			t.Errorf("%s: %v and the error %v, want %s", c.name, got, err, c.want)
		}
	}
}
