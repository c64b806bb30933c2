package lens_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// preferring returns rules that prefer some of the sources of told.
func preferring(t *testing.T, fields string, sources ...string) lens.Rules {
	var hashes []string
	for _, source := range sources {
		hashes = append(hashes, `"`+told(t, source+": 1")[0].SourceHash.String()+`"`)
	}
	return described(t, strings.TrimPrefix(fields+`,"prefer":[`+strings.Join(hashes, ",")+`]`, ","))
}

// ruled says an answer, its verdict, and what became of the rule that prefers a and then b.
func ruled(rules lens.Rules, j *lens.Judgement) string {
	text := rules.Text(j, 10) + "; " + string(j.Verdict)
	if p := j.Preferred; p != nil {
		text += fmt.Sprintf("; by %c", 'a'+slices.Index(rules.Description.Prefer, p.Source))
		if p.Outvoted {
			text += " outvoted"
		}
		if p.Divided {
			text += " divided"
		}
	}
	return text
}

func TestThePreferredSourceGivesTheAnswer(t *testing.T) {
	for _, c := range []struct{ name, fields, claims, want string }{
		{"alone", "", "a: EUR", "EUR; single_source; by a"},
		{"outvoted", "", "a: EUR|x: HRK|y: HRK", "EUR; disputed; by a outvoted"},
		{"never tied", "", "a: EUR|x: HRK", "EUR; disputed; by a"},
		{"little dissent", "", "a Regulatory: 20|x Anecdotal: 60", "20; leading; by a"},
		{"its spelling", "", "x Regulatory: KYIV|y: KYIV|a Community: Kyiv", "Kyiv; confirmed; by a"},
		{"its number within the tolerance", `"type":"number","tolerance":"1"`, "x: 10|y: 10|a: 10.5", "10.5; confirmed; by a"},
		{"the first of two", "", "b: 2|a: 1", "1; disputed; by a"},
		{"the first is silent", "", "b: 2|x: 3|y: 3", "2; disputed; by b outvoted"},
		{"the first does not know", "", "a: unknown|b: 2", "2; single_source; by b"},
		{"the first only denies", "", "a: not 3|b: 2", "2; single_source; by b"},
		{"the first denies what the second says", "", "a Regulatory: not 2|b Community: 2", "not 2; disputed"},
		{"its denial binds however weak it is", "", "a Anecdotal: not 2|b Regulatory: 2|x: 3", "3; disputed"},
		{"its denial of a range binds", mg, "a: not 1-3|b Regulatory: 2", "not 1-3; disputed"},
		{"its denial leaves the rest of a list", many, "a: not gout|b: gout|b: acne", "acne; disputed; by b"},
		{"its denial is not outdated by the second", changes, "a 9d: not 2|b: 2", "not 2; disputed"},
		{"the denial of the second binds nobody", "", "a: 2|b Regulatory: not 2", "2; disputed; by a outvoted"},
		{"the first has the wrong type", mg, "a: plenty|b: 2|x: 2", "2 mg; disputed; by b"},
		{"the period of the first has ended", "", "a until=2001: 1|b: 2", "2; single_source; by b"},
		{"none of them answers", "", "a: unknown|x: 1|y: 1", "1; confirmed"},
		{"none is an answer", "", "a: none|x: 1|y: 1", "none; disputed; by a outvoted"},
		{"its correction", "", "a 3d: 1|a: 2|x: 1|y: 1", "2; disputed; by a outvoted"},
		{"denied by others", "", "a: 1|x: not 1|y: not 1", "1; disputed; by a outvoted"},
		{"its list", "", "a: soy + nuts|x: soy|y: soy", "soy, nuts; disputed; by a outvoted"},
		{"its list lacks a value", "", "a: soy|x: soy + nuts|y: soy + nuts", "soy; disputed; by a outvoted"},
		{"its many values", many, "a: gout|a: acne|x: gout|x: flu", "gout, acne; disputed; by a outvoted"},
		{"all of the many values", many, "a: gout|a: acne|x: gout", "gout, acne; single_source; by a"},
		{"its range has their number", mg, "a: 10-20|x: 15|y: 15", "10-20; single_source; by a"},
		{"it gives rivals", "", "a by=ann: 1|a by=ben: 2|x: 2", "2; disputed; by a divided"},
		{"it denies its own value", "", "a by=ann: 1|a by=ben: not 1", "1; disputed; by a divided"},
		{"no other source outdates it", changes, "a 9d: 100|x: 120|y: 120", "100; disputed; by a outvoted"},
		{"it outdates others", changes, "x 9d: 100|a: 120", "120; leading; by a"},
	} {
		t.Run(c.name, func(t *testing.T) {
			rules, claims := preferring(t, c.fields, "a", "b"), story(t, c.claims)
			r := judged(t, "skeptic", claims, rules)
			if got := ruled(rules, r.Judgement); got != c.want {
				t.Errorf("%s, want %s (%s)", got, c.want, r.Judgement.Reason)
			}
			if p := r.Judgement.Preferred; p != nil && (!strings.Contains(r.Judgement.Reason, p.Source) || !r.Winner.Holds) {
				t.Errorf("the reason %q does not name the source, or the winner %+v does not hold", r.Judgement.Reason, r.Winner)
			}
			if v := r.Judgement.Verdict; len(r.Judgement.Rivals) > 0 && (v == lens.Confirmed || v == lens.SingleSource) {
				t.Errorf("%s beside the rivals %+v", v, r.Judgement.Rivals)
			}
			prepared := new(lens.Prepared).With(nil, claims, nil).Weigh("Semaglutide", "nausea_rate", at, lens.Grouping{}, rules)
			if got := ruled(rules, lens.Skeptic(prepared).Judgement); got != c.want {
				t.Errorf("prepared claims give %s", got)
			}
			for _, name := range []string{"recency", "consensus", "confidence", "authority", "layered", "votes", "trust", "truth"} {
				if other := judged(t, name, claims, rules).Judgement; (other.Preferred == nil) != (r.Judgement.Preferred == nil) || other.Preferred != nil && other.Verdict == lens.Tied {
					t.Errorf("the lens %s gives %s", name, ruled(rules, other))
				}
			}
		})
	}
}

func TestOnlyTheSignerOfItsEditionsSpeaksForAPreferredSource(t *testing.T) {
	for _, c := range []struct{ fields, claims, want string }{
		{"", "a 9d: EUR|a by=forger: XXX", "EUR; disputed; by a"},
		{"", "a by=forger: XXX|b: EUR", "EUR; disputed; by b"},
		{"", "a 9d also=forger: HRK|a: EUR", "EUR; disputed; by a"},
		{changes, "a 9d: EUR|a by=forger: XXX", "EUR; disputed; by a"},
	} {
		rules, claims := preferring(t, c.fields+`,"decay":"none"`, "a", "b"), story(t, c.claims)
		source := claims[0].SourceHash
		rules.Editions = map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]{
			source: {Entry: &assertion.ImportStep{Source: source, Action: assertion.ImportEdition, AgentID: agentNamed("a"), Timestamp: at - 9*aDay}},
		}
		if got := ruled(rules, judged(t, "skeptic", claims, rules).Judgement); got != c.want {
			t.Errorf("%s: %s, want %s", c.claims, got, c.want)
		}
	}
}

func TestANamedSpeakerOutranksTheSignerOfAnEdition(t *testing.T) {
	rules, claims := preferring(t, "", "a"), story(t, "a: EUR|a by=forger: XXX|x: XXX")
	source := claims[0].SourceHash
	rules.Editions = editions{source: {Entry: &assertion.ImportStep{Source: source, Action: assertion.ImportEdition, AgentID: agentNamed("forger")}}}
	for speaker, want := range map[string]string{"a": "EUR; disputed; by a outvoted", "revoked": "XXX; disputed"} {
		rules.Speakers = map[assertion.Hash]assertion.AgentID{source: agentNamed(speaker)}
		if got := ruled(rules, judged(t, "skeptic", claims, rules).Judgement); got != want {
			t.Errorf("%s speaks: %s, want %s", speaker, got, want)
		}
	}
}

func TestADecisionOutranksAPreferredSource(t *testing.T) {
	rules := preferring(t, "", "a")
	rules.Decision = &lens.Decision{Value: assertion.Text("HRK"), Index: 100}
	j := judged(t, "skeptic", story(t, "a: EUR|x: HRK|y: HRK"), rules).Judgement
	if got := ruled(rules, j); got != "HRK; settled" || !strings.Contains(j.Reason, `would be "EUR"`) {
		t.Errorf("%s (%s)", got, j.Reason)
	}
}

func TestAPreferredValueIsFoundInEverySpelling(t *testing.T) {
	rules, claims := preferring(t, "", "a"), story(t, "x Regulatory: KYIV|y: KYIV|a Community: Kyiv")
	in, whole := weigh(claims, rules), judged(t, "skeptic", claims, rules)
	value, listed := in.Listed(whole.Judgement, assertion.Text("KYIV"))
	if about := in.About(whole, value); !listed || value != assertion.Text("Kyiv") || about.Winner == nil || about.Judgement.Preferred == nil {
		t.Errorf("listed as %v (%v), with %+v", value, listed, about)
	}
	if behind := in.Behind(whole.Judgement.Shown[0], 5); len(behind) != 3 {
		t.Errorf("%d claims are behind it", len(behind))
	}
}

func TestTheLensOfADescription(t *testing.T) {
	for name, want := range map[string]string{"": "", "default": "", "truth": "truth", "epoch,consensus": "epoch,consensus",
		"newest": "refused", "constraints": "refused", "epoch,constraints": "refused"} {
		got := ""
		if l, err := lens.Described(&assertion.Schema{Lens: name}); err != nil {
			got = "refused"
		} else if l != nil {
			got = l.Name()
		}
		if got != want {
			t.Errorf("%q gives %q, want %q", name, got, want)
		}
	}
}

func TestTheReasonSaysWhatAPreferredSourceDenies(t *testing.T) {
	for _, c := range []struct{ fields, claims, want string }{
		{many, "a: not nuts|b: nuts|b: soy", `says "nuts", which an earlier preferred source rules out.`},
		{many, "a: not nuts|a: soy|b: nuts", `says "nuts", which the preferred source denies.`},
		{"", "a: not 10|b: 10", `denies "10", so a standing rule does not take it from`},
		{`"type":"number","tolerance":"1"`, "a: not 10|b: 10.5", `denies "10", so a standing rule does not take "10.5" from`},
	} {
		j := judged(t, "skeptic", story(t, c.claims), preferring(t, c.fields, "a", "b")).Judgement
		if !strings.Contains(j.Reason, c.want) {
			t.Errorf("%s: the reason %s lacks %s", c.claims, j.Reason, c.want)
		}
	}
}
