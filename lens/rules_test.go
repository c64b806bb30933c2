package lens_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// byVersion makes the input of a question by one version of the rules.
func byVersion(version int, claims []*assertion.Claim, g lens.Grouping, rules lens.Rules) lens.Input {
	switch version {
	case lens.RulesV1:
		return withAll(lens.FromClaims("Semaglutide", "nausea_rate", claims, at, g))
	case lens.RulesV2:
		return withAll(lens.Read("Semaglutide", "nausea_rate", claims, at, g, rules))
	}
	return withAll(lens.Weigh("Semaglutide", "nausea_rate", claims, at, g, rules))
}

// joined lists the values that count for others, as in "10 = 9 = 11".
func joined(in lens.Input) string {
	var all []string
	for _, j := range in.Joined {
		text := j.Object.String()
		for _, other := range j.Values {
			text += " = " + other.String()
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func aliases(name string) string {
	return map[string]string{"Bob": "Robert", "Robert": "Robert", "bob": "Bobby", "Bobby": "Bobby"}[name]
}

func TestWhatIsJoined(t *testing.T) {
	within1, paths := lens.Grouping{Tolerance: lens.Tolerance{Absolute: 1}}, lens.Grouping{Hierarchy: true}
	for _, c := range []struct {
		version                   int
		grouping                  lens.Grouping
		description, claims, want string
	}{
		{1, within1, "", "a: 20|b sure=0.7: 10|c sure=0.1: 11|d sure=0.1: 9|e sure=0.1: 19|f sure=0.1: 22", "10 = 9 = 11, 20 = 19"},
		{1, lens.Grouping{Tolerance: lens.Tolerance{Relative: 0.1}}, "", "a: 100|b sure=0.1: 110|c sure=0.1: 112", "100 = 110"},
		{3, within1, mg, "a sure=0.4: 10|b sure=0.3: 0.01 g|c sure=0.6: 11|d sure=0.1: 12", "10 = 0.01 g = 11"},
		{3, within1, mg, "a: 10|b sure=0.3: 0.011 g|c sure=0.3: 10-20 mg", "10 = 0.011 g"},
		{3, within1, "", "a: 10|b sure=0.3: 11 mg", ""},
		{3, lens.Grouping{}, "", "a: 100 km|b sure=0.3: 62 mi", "100 km = 62 mi"},
		{3, lens.Grouping{}, "", "a: Bob|b sure=0.3: Robert", "Robert = Bob"},
		{3, lens.Grouping{}, `"type":"text"`, "a: Bob|b sure=0.3: Robert", "Robert = Bob"},
		{3, lens.Grouping{}, `"type":"entity"`, "a: Bob|b sure=0.3: Robert", "Robert = Bob"},
		{3, lens.Grouping{}, mg, "a: Bob|b sure=0.3: Robert", ""},
		{3, lens.Grouping{}, "", "a: Robert|b sure=0.6: Bobby|c sure=0.4: Bob|d sure=0.2: bob", "Robert = Bob = bob = Bobby"},
		{3, paths, "", "a: x://a|b sure=0.5: x://a/b|c sure=0.3: x://a/c|d sure=0.3: x://a/c/d", "x://a/c/d = x://a = x://a/c"},
		{3, paths, "", "a: x://a|b sure=0.1: x://a/b|c sure=0.5: x://a/b/c|d sure=0.55: x://a/d", "x://a/b/c = x://a = x://a/b"},
	} {
		rules := described(t, c.description)
		rules.Alias = aliases
		if got := joined(byVersion(c.version, story(t, c.claims), c.grouping, rules)); got != c.want {
			t.Errorf("version %d, %+v {%s} %s: got %q, want %q", c.version, c.grouping, c.description, c.claims, got, c.want)
		}
	}
}

func TestEarlierRulesShowTheStrongestOfTwoNames(t *testing.T) {
	in := byVersion(lens.RulesV3, story(t, "a: Bob|b sure=0.3: Robert"), lens.Grouping{}, lens.Rules{Alias: aliases, Version: lens.RulesV3})
	if got := joined(in); got != "Bob = Robert" {
		t.Errorf("got %q, but a receipt of version 0.3 has Bob", got)
	}
}

func TestADenialUnderAnAliasReplacesTheClaim(t *testing.T) {
	rules := lens.Rules{Alias: aliases}
	if got := inShort(rules, judged(t, "skeptic", story(t, "a 9d: Bob|a: not Robert"), rules).Judgement); got != "not Robert, single_source" {
		t.Error(got)
	}
}

func TestByVersion2ARangeCountsForTheStrongestValueInside(t *testing.T) {
	type span struct{ low, high int }
	name := func(s span) string {
		if s.low == s.high {
			return fmt.Sprint(s.low)
		}
		return fmt.Sprintf("%d-%d mg", s.low, s.high)
	}
	anySpan := rapid.Custom(func(t *rapid.T) span {
		low := rapid.IntRange(1, 9).Draw(t, "low")
		return span{low, rapid.IntRange(low, 9).Draw(t, "high")}
	})
	rapid.Check(t, func(t *rapid.T) {
		spans := rapid.SliceOfNDistinct(anySpan, 1, 8, rapid.ID).Draw(t, "strongest first")
		var lines []string
		want, got := map[string]uint64{}, map[string]uint64{}
		for i, s := range spans {
			lines = append(lines, fmt.Sprintf("s%d sure=0.%d: %s", i, 9-i, name(s)))
			inside := func(o span) bool { return o != s && s.low <= o.low && o.high <= s.high }
			for slices.ContainsFunc(spans, inside) {
				s = spans[slices.IndexFunc(spans, inside)]
			}
			want[name(s)]++
		}
		for _, v := range lens.Skeptic(byVersion(lens.RulesV2, told(t, lines...), lens.Grouping{}, described(t, mg))).Values {
			got[v.Object.String()] = v.Voices
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestDenialsByVersion2(t *testing.T) {
	in := byVersion(lens.RulesV2, story(t, "a: x|b sure=0.5: X|c sure=0.4: y|d: not X|d: not Y|e: not z|f: not z|g: not Z"), lens.Grouping{}, lens.Rules{})
	var got []string
	for _, v := range in.Denied.Values {
		got = append(got, fmt.Sprint(strings.ToLower(v.Object.String()), v.Voices()))
	}
	slices.Sort(got)
	if !slices.Equal(got, []string{"x1", "y1", "z3"}) {
		t.Errorf("the denials are %v", got)
	}
	if left := lens.Undenied(in).Values; len(left) != 1 || left[0].Object != valueOf("x") || len(in.Tally.Values) != 2 {
		t.Errorf("undenied are %+v", left)
	}
	if plain := weigh(story(t, "a: x"), lens.Rules{}); lens.Undenied(plain) != plain.Tally {
		t.Error("without denials, the tally is another one")
	}
}

func TestEveryVersionCountsVotesAndLeavesOutClaims(t *testing.T) {
	for version := lens.RulesV1; version <= lens.RulesV3; version++ {
		claims := story(t, "a 9d: 10|a sure=0.6: 10|b sure=0.1: 11|c sure=0.9: 20|c by=cem: 20|d: 30")
		in := byVersion(version, claims, lens.Grouping{Tolerance: lens.Tolerance{Absolute: 1}}, lens.Rules{})
		in.Index, in.Scanned, in.Votes = 7, 6, map[assertion.Hash][]assertion.Vote{
			claims[0].Hash: {cast("ann", 0.5, 2), cast("ben", 1, 1)},
			claims[1].Hash: {cast("ann", 0.1, 1), cast("ben", 0.25, 1)},
			claims[2].Hash: {cast("cem", 0.5, 1)},
			claims[3].Hash: {cast("ann", 0.75, 1)},
			claims[5].Hash: {cast("ann", 1, 1)},
		}
		in, dropped := in.Without(func(c *assertion.Claim) bool { return c == claims[5] })
		r := resolve(t, "votes", in)
		e, voices := r.Explanation, uint64(3)
		if version == lens.RulesV1 {
			voices = 4 // every signer on a source is one
		}
		if want := `"10" has 1.25 of the 2 that 4 votes give`; e.Decision != want || dropped != 1 || e.Voices != voices || e.Index != 7 || e.Scanned != 6 ||
			(r.Judgement != nil) != (version == lens.RulesV3) || (e.Decay != "") != (version > lens.RulesV1) {
			t.Errorf("version %d without %d claims: %+v", version, dropped, e)
		}
		lens.Explain(in, &e)
		if len(e.Weights) != int(voices) {
			t.Errorf("version %d explains %d voices", version, len(e.Weights))
		}
	}
}

func TestSameValues(t *testing.T) {
	values := func(list string) (all []lens.Value) {
		for _, text := range strings.Split(list, ", ") {
			text, denied := strings.CutPrefix(text, "not ")
			all = append(all, lens.Value{Object: valueOf(text), Denied: denied})
		}
		return all
	}
	in := weigh(nil, lens.Rules{})
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"x, y", "y, x", true},
		{"42 days, x, not y", "not Y, x, 6 weeks", true},
		{"x", "y", false},
		{"x", "x, y", false},
		{"x", "not x", false},
		{"42 days, 6 weeks", "x, X", false},
		{"x, not x", "X, not X", true},
	} {
		if in.SameValues(values(c.a), values(c.b)) != c.same || in.SameValues(values(c.b), values(c.a)) != c.same {
			t.Errorf("%s and %s: want the same = %t", c.a, c.b, c.same)
		}
	}
}

func TestTheMainNamesOfAQuestion(t *testing.T) {
	for _, c := range []struct {
		rules lens.Rules
		want  assertion.Question
	}{
		{lens.Rules{}, assertion.Question{Subject: "Bob", Predicate: "born"}},
		{lens.Rules{Alias: aliases, Description: &assertion.Schema{Name: "birthday"}}, assertion.Question{Subject: "Robert", Predicate: "birthday"}},
		{lens.Rules{Description: &assertion.Schema{Name: "birthday", Removed: true}}, assertion.Question{Subject: "Bob", Predicate: "born"}},
	} {
		now, before := weigh(nil, c.rules), byVersion(lens.RulesV2, nil, lens.Grouping{}, c.rules)
		if got := c.rules.Question("Bob", "born"); got != c.want || now.LearntAs("born") != c.want.Predicate || before.LearntAs("born") != "born" {
			t.Errorf("got %+v, learnt as %s and by version 2 as %s; want %+v", got, now.LearntAs("born"), before.LearntAs("born"), c.want)
		}
	}
}

func TestValuesAsNumbers(t *testing.T) {
	for _, c := range []struct {
		description, value string
		want               float64
	}{
		{"", "15", 15}, {"", "15 mg", math.NaN()}, {"", "x", math.NaN()},
		{mg, "15", 15}, {mg, "0.5 g", 500}, {mg, "10-20 mg", math.NaN()}, {mg, "x", math.NaN()},
		{`"type":"date"`, "2020", math.NaN()},
	} {
		rules := described(t, c.description)
		if got := rules.Numbers()(valueOf(c.value)); fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("{%s} %s is %g, want %g", c.description, c.value, got, c.want)
		}
	}
}

func TestAPeriodEndsBeforeItsLastSecond(t *testing.T) {
	const instant = "2027-01-15T08:00:00Z" // the time of the answer
	for way, in := range inBothWays(story(t, "a until="+instant+": x|b from="+instant+": y|c from=2999: z"), lens.Rules{}) {
		if got := inShort(in.Rules, resolve(t, "skeptic", in).Judgement); got != "y, single_source; previously x" || in.Elsewhen != 2 {
			t.Errorf("%s: %s, with %d claims at other times", way, got, in.Elsewhen)
		}
	}
}

func TestWhatEachLensNeeds(t *testing.T) {
	const tally, claims = lens.NeedsTally, lens.NeedsTally | lens.NeedsClaims
	want := map[string]lens.Needs{
		"recency": tally | lens.NeedsNewest, "consensus": tally, "layered": tally, "skeptic": tally, "constraints": tally,
		"confidence": claims, "authority": claims, "votes": claims | lens.NeedsVotes, "trust": claims | lens.NeedsTrust, "truth": claims | lens.NeedsTruth,
		"epoch": claims | lens.NeedsNewest | lens.NeedsEpochs,
	}
	for i, d := range lens.Describe() {
		if got := lens.All()[i].Needs(); got != want[d.Name] || d.Aggregates != (got&lens.NeedsClaims == 0) {
			t.Errorf("%s needs %b, and Aggregates = %t; want %b", d.Name, got, d.Aggregates, want[d.Name])
		}
	}
}

func TestByVersion2OnlyOldEvidenceMakesAConflictAged(t *testing.T) {
	for claims, want := range map[string]bool{"a: x|b: y": false, "a: x|b sure=0.01: y": false, "a Anecdotal: x|b Anecdotal 300d: y": true} {
		if got := lens.Skeptic(byVersion(lens.RulesV2, story(t, claims), lens.Grouping{}, lens.Rules{})).Conflict; got.Aged != want {
			t.Errorf("%s: %+v", claims, got)
		}
	}
}

func TestARemovedDescriptionHasNoEffect(t *testing.T) {
	claims, rules := story(t, "a 9d: 10|b 900d: 11|c: 20"), described(t, changes+`,"decay":"30d","tolerance":"2",`+mg)
	rules.Description.Removed = true
	if diff := cmp.Diff(judged(t, "skeptic", claims, lens.Rules{}), judged(t, "skeptic", claims, rules), withoutWording); diff != "" {
		t.Error(diff)
	}
}

func TestAVoteOnADenialIsNoVoteForTheValue(t *testing.T) {
	claims := story(t, "a: x|b sure=0.5: y|c sure=0.1: not y")
	in := weigh(claims, lens.Rules{})
	in.Votes[claims[2].Hash] = []assertion.Vote{cast("ann", 1, 1)}
	if got := resolve(t, "votes", in).Explanation.Decision; got != `nobody has voted; "x" leads by the tie rule` {
		t.Error(got)
	}
}
