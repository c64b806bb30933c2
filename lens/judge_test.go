package lens_test

import (
	stdcmp "cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

const aDay = 24 * 60 * 60

// Fields of the description of a predicate.
const many, changes, mg = `"values":"many"`, `"changes":true`, `"type":"number","unit":"mg"`

// told makes claims from lines such as "label Regulatory 3d: 20" or "blog by=ben copies=0: not a + b".
// Before the colon stand the source, and optionally its class, the age, the agent, the confidence,
// a co-signer (also=), a period (from=, until=) and the number of the claim that this one copies. Values joined by + are a list.
// The words apart and too give it a mark of assertion.ApartList or assertion.AlsoList, complete signs it as complete,
// and amends= names the agent whose answer it amends.
func told(t rapid.TB, lines ...string) (claims []*assertion.Claim) {
	for n, line := range lines {
		who, what, _ := strings.Cut(line, ": ")
		words := strings.Fields(who)
		s := said{source: words[0], agent: words[0], class: assertion.Expert, confidence: 0.8, index: uint64(n + 1)}
		metadata := map[string]any{}
		var from []assertion.Hash
		var cosigners []assertion.Signature
		for _, word := range words[1:] {
			name, value, _ := strings.Cut(word, "=")
			number, _ := strconv.ParseFloat(strings.TrimSuffix(stdcmp.Or(value, name), "d"), 64)
			switch class, err := assertion.ParseSourceClass(word); {
			case err == nil:
				s.class = class
			case name == "by":
				s.agent = value
			case name == "sure":
				s.confidence = number
			case name == "copies":
				from = append(from, claims[int(number)].Hash)
			case name == "also":
				cosigners = append(cosigners, assertion.Signature{AgentID: agentNamed(value)})
			case name == "from":
				metadata[assertion.MetaValidFrom] = value
			case name == "until":
				metadata[assertion.MetaValidUntil] = value
			case name == "amends":
				metadata[assertion.MetaAmends] = agentNamed(value)
			case name == "complete":
				metadata[assertion.MetaComplete] = true
			case name == "apart":
				metadata[assertion.MetaList] = assertion.ApartList + strconv.Itoa(n)
			case name == "too":
				metadata[assertion.MetaList] = assertion.AlsoList + strconv.Itoa(n)
			default:
				s.age = uint64(number * aDay)
			}
		}
		what, denies := strings.CutPrefix(what, "not ")
		if denies {
			metadata[assertion.MetaDenies] = true
		}
		values := strings.Split(what, " + ")
		if len(values) > 1 && metadata[assertion.MetaList] == nil {
			metadata[assertion.MetaList] = what
		}
		for _, text := range values {
			s.value = valueOf(text)
			c := s.claim()
			c.DerivedFrom = from
			if len(metadata) > 0 {
				var err error
				if c.SourceMetadata, err = json.Marshal(metadata); err != nil {
					t.Fatal(err)
				}
			}
			for _, signature := range cosigners {
				c.Signatures, c.SignatureCommits = append(c.Signatures, signature), append(c.SignatureCommits, c.Commit)
			}
			c.Commit.Offset, c.Hash = uint16(len(claims)), c.ContentHash()
			claims = append(claims, c)
		}
	}
	return claims
}

// story is told for lines that are joined by "|".
func story(t rapid.TB, lines string) []*assertion.Claim {
	return told(t, strings.FieldsFunc(lines, func(r rune) bool { return r == '|' })...)
}

func weigh(claims []*assertion.Claim, rules lens.Rules) lens.Input {
	return withAll(lens.Weigh("Semaglutide", "nausea_rate", claims, at, lens.Grouping{}, rules))
}

func valueOf(text string) assertion.ObjectValue {
	if number, err := strconv.ParseFloat(text, 64); err == nil {
		return assertion.Number(number)
	}
	if text == "true" {
		return assertion.Boolean(true)
	}
	if text == "none" || text == "unknown" {
		return assertion.Reference("stemedb:" + text)
	}
	return assertion.Text(text)
}

func described(t rapid.TB, fields string) (rules lens.Rules) {
	if fields != "" {
		var err error
		if rules.Description, err = assertion.DecodeSchemaJSON([]byte(`{"name":"nausea_rate",` + fields + `}`)); err != nil {
			t.Fatal(err)
		}
	}
	return rules
}

func judged(t rapid.TB, name string, claims []*assertion.Claim, rules lens.Rules) *lens.Resolution {
	l, err := lens.Parse(name)
	if err != nil {
		t.Fatal(err)
	}
	r, err := l.Resolve(weigh(claims, rules))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// inShort is a judgement as in "20, disputed; against 60; previously 10".
func inShort(rules lens.Rules, j *lens.Judgement) string {
	text := strings.TrimPrefix(rules.Text(j, 10)+", "+string(j.Verdict), ", ")
	for _, list := range []struct {
		name   string
		values []lens.Value
	}{{"against", j.Rivals}, {"previously", j.Previous}} {
		var words []string
		for _, v := range list.values {
			words = append(words, rules.Words(v))
		}
		if len(words) > 0 {
			text += "; " + list.name + " " + strings.Join(words, ", ")
		}
	}
	return text
}

func TestJudgements(t *testing.T) {
	for _, c := range []struct{ lens, description, claims, want string }{
		{"", "", "", "none"},
		{"", "", "a: x", "x, single_source"},
		{"", "", "a by=ann: x|a by=ben: x", "x, single_source"},
		{"", "", "a: x|b: X|c: unknown", "X, confirmed"},
		{"", "", "a Regulatory: Unknown|b: 20|c: unknown", "20, single_source"},
		{"", many, "a: nuts|b sure=0.5: None", "nuts, disputed; against none"},
		{"", changes, "a 9d: 100|b: UNKNOWN|c sure=0: 999", "100, leading; against 999"},
		{"", "", "a: unknown", "unknown, single_source"},
		{"", "", "a Regulatory: 20|b Anecdotal sure=0.4: 60|c Anecdotal sure=0.4: 60", "20, leading; against 60"},
		{"consensus", "", "a Regulatory: 20|b Anecdotal: 60|c Anecdotal: 60", "60, disputed; against 20"},
		{"", "", "a Regulatory: 1|b Regulatory: 2|c Anecdotal sure=0.1: 3", "1 or 2, tied; against 3"},
		{"recency", "", "a: 1|b: 2", "2, disputed; against 1"},
		{"authority", "", "a Regulatory sure=0.45: 1|b sure=1: 2", "1, disputed; against 2"},
		// An old contradiction stays one, unless somebody has chosen a decay.
		{"", "", "a Community 900d: 1|b Community: 2", "2, disputed; against 1"},
		{"", `"decay":"class"`, "a 900d: 1|b: 2", "2, leading; against 1"},

		// Denials.
		{"", "", "a: not x", "not x, single_source"},
		{"", "", "a Regulatory: not x|b Anecdotal: x", "not x, leading; against x"},
		{"", "", "a: not x|b: x", "x or not x, tied"},
		{"", "", "a: true|b Regulatory: not true", "not true, disputed; against true"},
		{"", "", "a: not x|b: y", "y, single_source"},
		{"", "", "a Regulatory: not 20|b Clinical: 20|c Anecdotal: 60", "60, disputed; against 20"},
		{"", "", "a 30d: 10|a 10d: 12|a: not 12", "not 12, single_source; previously 10"},
		{"", "", "a 9d: not x|a: X", "X, single_source"},
		{"authority", "", "a Regulatory sure=0.3: 20|b: not 20|c: not 20|d Anecdotal: 60", "20, disputed; against not 20, 60"},
		{"layered", "", "a Regulatory sure=0.3: 20|b: not 20|c: not 20", "20, disputed; against not 20"},
		{"recency", "", "a Regulatory 2d: not 20|b Anecdotal: 20", "20, disputed; against not 20"},
		{"", many, "a: flu|a: gout|b: not acne", "flu, gout, not acne, single_source"},
		{"", many, "a 9d: Flu|a: not flu", "not flu, single_source"},
		{"", many, "a: nuts|b sure=0.5: none", "nuts, disputed; against none"},
		{"", many, "a sure=0.5: nuts|b: none", "none, disputed; against nuts"},
		{"", many, "a: nuts|b sure=0.5: none|c sure=0.3: soy", "nuts, disputed; against none, soy"},
		{"", many, "a: nuts|b sure=0.5: none|c sure=0.499: soy", "nuts, soy, disputed; against none"},
		{"", "", "a sure=0.3: not x|b: not y", "not y, not x, single_source"},
		{"", "", "a: not x|b: not X", "not X, confirmed"},
		{"", "", "a from=2999: x|b until=2020: not y|c until=2020: z", "none; previously z"},

		// Lists.
		{"", "", "a: x + y + z", "x, y, z, single_source"},
		{"", "", "a: x + y|b: y + x", "x, y, confirmed"},
		{"", "", "a: x + y|b: x", "x, y, disputed"},
		{"", "", "a: x + y|b: x|c: x", "x, disputed; against y"},
		{"", "", "a: x + y|b: z", "(x, y) or z, tied"},
		{"", "", "a: x + z|b: y", "(x, z) or y, tied"},
		{"", "", "a: x|b: y + z", "x or (y, z), tied"},
		{"", "", "a: x + y + z|b sure=0.7: v|c sure=0.7: w", "x, y, z, disputed; against v, w"},
		{"", many, "a: x + y|b: x|c: x", "x, y, single_source"},
		{"", "", "a 2d: x + y|a: z", "z, single_source; previously x, y"},
		{"", "", "a: x + y|b: not y|c: not y", "x, disputed; against y"},
		{"", "", "a: x + y|b: x + y|c: unknown|d: not z", "x, y, confirmed"},
		{"", "", "a: x + y + z|b: x + y|c: x + y|d: x + v", "x, y, disputed; against v, z"},
		{"", "", "a sure=0.7: x + y|b sure=0.7: x + z|c: w|d: v", "x, disputed; against v, w, y, z"},
		{"", "", "a: x + y|b: v + w", "(v, w) or (x, y), tied"},
		{"", "", "a: 15 + 30|b: 10 to 20 + 30", "30, 10 to 20, 15, single_source"},
		{"authority", "", "a Regulatory sure=0.3: x + y|b: x|c: x", "x, y, disputed"},

		// Facts that change.
		{"", changes, "a 21d: 100|b 14d: 100|c 7d: 100|d: 120", "120, leading; previously 100"},
		{"", changes, "a 21d: 100|b 7d: 120|c: 120", "120, confirmed; previously 100"},
		{"", changes, "a 9d by=ann: 100|a by=ben: 120", "120, single_source; previously 100"},
		{"", changes, "a 0.5d: 100|b sure=0.9: 120", "120, disputed; against 100"},
		{"", changes, "a Regulatory 9d: 100|b: 120", "100, disputed; against 120"},
		{"", changes, "a 14d: 100|b 7d: 120|a sure=0.9: 100", "100, disputed; against 120"},
		{"", changes, "a 14d: 100|b 7d: 120|a 3d: 130", "130, leading; previously 120, 100"},
		{"", changes, "a 14d: 100|b 7d: 120|c copies=0 sure=0.9: 100", "100, disputed; against 120"},
		{"", changes, "a Regulatory 30d: 1|b 9d: 2|c Expert sure=0.4: 3", "1, disputed; against 3, 2"},
		{"", changes, "a 9d: x + y|b: y + z", "y, z, leading; previously x"},
		{"", changes, "a 9d: 100|b: 120|c Regulatory: not 120", "100, disputed; against 120"},
		{"", changes, "a 1d: 100|b: 120", "120, leading; previously 100"},
		{"", changes, "a 9d: 100|b sure=0.5: 120|c sure=0.3: not 120", "120, disputed; against not 120; previously 100"},
		{"", changes, "a 9d by=ann: 100|a 9d by=ben sure=0.5: 120", "100, disputed; against 120"},
		{"", changes, "a 9d: 100|b: not 120", "100, single_source"},
		{"", changes, "a 9d: x + y|b: x + y", "x, y, confirmed"},
		{"", changes, "a Regulatory 9d: x|b: x + y", "x, disputed; against y"},
		{"", changes, "a 9d: x|b: x + y", "x, y, single_source"},
		{"", changes, "a 1d: x|b: x + y", "x, y, single_source"},
		{"", changes, "a 0.5d: x|b: x + y", "x, y, disputed"},
		{"", changes, "a 30d: 1|b 9d: 2|c Regulatory 40d: 1", "1, disputed; against 2"},
		{"", "", "a 9d: x|a: y|b 9d: v|b sure=0.5: w", "y, disputed; against w; previously x"},
		{"", "", "a until=2020: x|b: not x|c: y", "y, single_source; previously x"},
		{"", "", "a until=2020: X|b: x", "x, single_source"},
		{"", "", "a until=2020: unknown|b: x", "x, single_source"},
		{"", "", "a 9d until=2020: x|b until=2020: X", "none; previously X"},
		{"", "", "a 9d until=2020: X|b until=2020: x", "none; previously x"},
		{"", "", "a until=2020: Ada|b: Bob", "Bob, single_source; previously Ada"},

		// Ranges.
		{"", mg, "a Regulatory: 10-20 mg|b Anecdotal: 19", "10-20 mg, single_source"},
		{"", mg, "a Regulatory: 15|b: 10-20 mg|c: 12-30 mg", "15 mg, single_source"},
		{"", mg, "a: 15|b: 10-20 mg", "15 mg, single_source"},
		{"", mg, "a Regulatory: 10-20 mg|b: 11|c sure=0.7: 19", "10-20 mg, disputed; against 19 mg"},
		{"", mg, "a Regulatory: 15|b: not 10-20 mg", "15 mg, disputed; against not 10-20 mg"},
		{"", mg, "a: 15|b Regulatory: not 10-20 mg", "not 10-20 mg, disputed; against 15 mg"},
		{"", mg, "a: 15|b: not 10-20 mg", "15 mg, disputed; against not 10-20 mg"},
		{"", mg, "a: 15|b sure=0.3: not 10-20 mg|c sure=0.3: not 15|d sure=0.3: not 14-16 mg", "not 15 mg, not 10-20 mg, not 14-16 mg, disputed; against 15 mg"},
		{"", mg, "a Regulatory: 10-20 mg|b sure=0.1: 11|c: 19", "10-20 mg, leading; against 11 mg"},
		{"", many + "," + mg, "a: 10-20 mg|b sure=0.7: 11|c sure=0.6: 19", "10-20 mg, 11 mg, 19 mg, single_source"},
		{"", "", "a: 15|b: 10 to 20|c: <30", "15, single_source"},
		{"", "", "a: 25|b sure=0.5: between 10 and 20", "25, disputed; against between 10 and 20"},
		{"", "", "a: 2-3|b: 1-4", "1-4 or 2-3, tied"},
		{"", "", "a: 5 pA|b: 5 Pa", "5 Pa or 5 pA, tied"},
		{"", "", "a: 42 days|b: 6 weeks|c: 1008 h", "1008 h, confirmed"},

		// Copies.
		{"", "", "a: 9|b copies=0: 9|c copies=1: 9", "9, single_source"},
		{"", "", "a: 9|b: 9|c copies=0 copies=1: 9", "9, confirmed"},
		{"", "", "a 9d: x|b 5d: x|b copies=0: x", "x, confirmed"},
		{"", "", "a until=2020: 6 weeks|b copies=0: 42 days|c copies=0: 42 days", "42 days, single_source"},
		{"", "", "a until=2020: 5|b copies=0: 9|c copies=0: 9", "9, confirmed; previously 5"},
		{"", "", "a: 9|b copies=0: 5|c copies=0: 5", "5, disputed; against 9"},
		{"", "", "a: 9|b: 9|c copies=0 copies=1: 9|d copies=1: 9|a: not 9|e sure=1: 5|f sure=1: 5", "5, disputed; against 9"},
		{"authority", "", "a Anecdotal: 5|b Regulatory copies=0: 5|c Community: 9", "5, disputed; against 9"},
		{"", mg, "a sure=0.9: 0.12 g|b copies=0: 120", "0.12 g, single_source"},
	} {
		rules := described(t, c.description)
		r := judged(t, stdcmp.Or(c.lens, "skeptic"), story(t, c.claims), rules)
		if got := inShort(rules, r.Judgement); got != c.want {
			t.Errorf("%s {%s} %s\n got %s\nwant %s\n%s", c.lens, c.description, c.claims, got, c.want, r.Judgement.Reason)
		}
	}
}

func TestADenialThatRulesOutARivalIsListed(t *testing.T) {
	j := judged(t, "skeptic", told(t, "a: flu", "b Regulatory: not flu", "c Anecdotal: cold"), lens.Rules{}).Judgement
	if len(j.Compatible) != 1 || !j.Compatible[0].Denied || j.Compatible[0].Object != assertion.Text("flu") {
		t.Errorf("compatible with the answer: %+v", j.Compatible)
	}
}

func TestAllValuesOfTiedListsAreTied(t *testing.T) {
	j := judged(t, "skeptic", told(t, "a: soy + nuts", "b: milk + egg"), lens.Rules{}).Judgement
	if len(j.Shown) != 4 || slices.ContainsFunc(j.Shown, func(v lens.Value) bool { return v.Verdict != lens.Tied }) {
		t.Errorf("shown: %+v", j.Shown)
	}
}

func TestCopiesOfAWithdrawnClaimStayOneVoice(t *testing.T) {
	claims := told(t, "rumour: 900", "a copies=0: 900", "b copies=1: 900", "c copies=0: 900", "d: 450", "e: 450")
	rules := lens.Rules{Originals: map[assertion.Hash]lens.Original{}}
	for _, gone := range claims[:2] {
		rules.Originals[gone.Hash] = lens.OriginalOf(gone)
	}
	j := judged(t, "skeptic", claims[2:], rules).Judgement
	if got := inShort(rules, j); got != "450, disputed; against 900" || j.Rivals[0].Voices != 1 {
		t.Errorf("%s, with %d voices against", got, j.Rivals[0].Voices)
	}
	corrections := told(t, "rumour: 900", "a copies=0: 450", "b copies=0: 450")[1:]
	if got := inShort(rules, judged(t, "skeptic", corrections, rules).Judgement); got != "450, confirmed" {
		t.Errorf("claims that correct a withdrawn one are no copies of it, but the answer is %s", got)
	}
}

func TestDecisions(t *testing.T) {
	for _, c := range []struct {
		description, claims, value string
		index                      uint64
		want                       string
		status                     lens.Status
	}{
		{"", "a Regulatory: 20|b: 77", "77", 2, "77, settled; against 20", lens.Contested},
		{"", "b: 77|a Regulatory: 20", "77", 1, "77, challenged; against 20", lens.Contested},
		{"", "a: x|b: X|c: unknown", "x", 1, "x, settled", lens.Unanimous},
		{"", "a: x|b Anecdotal: not x", "x", 1, "x, challenged; against not x", lens.Contested},
		{"", "a: x", "y", 1, "y, settled; against x", lens.Unanimous},
		{"", "a: not x|b: y", "x", 2, "x, settled; against y, not x", lens.Unanimous},
		{"", "a: x + y", "y", 0, "y, x, settled", lens.Unanimous},
		{`"values":"many"`, "a: x|b: y", "z", 0, "z, x, y, settled", lens.Unanimous},
	} {
		rules := described(t, c.description)
		rules.Decision = &lens.Decision{Value: valueOf(c.value), Index: c.index}
		r := judged(t, "skeptic", story(t, c.claims), rules)
		if got := inShort(rules, r.Judgement); got != c.want || r.Conflict.Status != c.status {
			t.Errorf("%s settled on %s: got %s, %s; want %s, %s", c.claims, c.value, got, r.Conflict.Status, c.want, c.status)
		}
	}
}

func TestReasons(t *testing.T) {
	for _, c := range []struct{ lens, description, claims, want string }{
		{"skeptic", "", "a: x|b: x", `2 sources say "x", and nothing contradicts that.`},
		{"skeptic", "", "a Regulatory 3d: 20|b Anecdotal: 60", `1 source says "20"; 1 source says "60". "20" wins because a Regulatory source outranks an Anecdotal source. The newest evidence says "60".`},
		{"authority", "", "a Regulatory: not 20|b Clinical: 20|c Anecdotal: 60", `1 source says "60"; 1 source says "20". "20" is ruled out because a Regulatory source outranks a Clinical source.`},
		{"skeptic", "", "a Regulatory 3d: 20|b Anecdotal: not 20", `1 source says "20"; 1 source denies it. "20" stands because a Regulatory source outranks an Anecdotal source. The newest evidence denies "20".`},
		{"trust", "", "a: x|b: x|c: y", `2 of 3 sources say "x"; 1 source says "y".`},
		{"skeptic", "", "a until=2020: x|b from=2999: y", "No claim holds at this time, but 2 claims hold at other times."},
		{"skeptic", "", "", "No claim answers the question."},
		{"skeptic", "", "a: x|b: X", `2 sources say "X" or an equal value, and nothing contradicts that.`},
		{"skeptic", "", "a: not x", `1 source denies "x", and nothing contradicts that.`},
		{"skeptic", "", "a: not x|b: not x", `2 sources deny "x", and nothing contradicts that.`},
		{"skeptic", "", "a: x|b: y|c: z|d sure=0.1: w", `The evidence is evenly split: 1 source says "x"; 1 source says "y"; 1 source says "z".`},
		{"skeptic", "", "a: v|b: w|c: x|d: y|e: z", `The evidence is evenly split: 1 source says "v"; 1 source says "w"; 1 source says "x"; there are 2 more values.`},
		{"skeptic", "", "a: x + y|b sure=0.2: x", `Of the 2 values, "y" is the least certain. 1 source says "y"; 1 source leaves it out. "y" stands because the claims for it are more confident.`},
		{"skeptic", `"changes":true`, "a 9d: 1|b: 2", `1 source says "2", and nothing contradicts that. Other sources said something else earlier, and no second source has confirmed the change yet.`},
		{"skeptic", "", "a sure=1: x|b sure=0.01: not x", `1 source says "x"; 1 source denies it. "x" stands because the claims for it are more confident.`},
		{"recency", "", "a 1d sure=1: not x|b sure=0: x", `1 source says "x"; 1 source denies it. "x" stands because the claim for it is newer.`},
		{"recency", "", "a: x|b: y", `1 source says "y"; 1 source says "x". "y" wins because the claim for it is just as recent and was stored later.`},
		{"authority", "", "a Regulatory sure=0.1: x|b Anecdotal sure=1: y", `1 source says "x"; 1 source says "y". "x" wins because a Regulatory source outranks an Anecdotal source.`},
		{"layered", "", "a Regulatory sure=0.1: x|b Anecdotal sure=1: y", `1 source says "x"; 1 source says "y". "x" wins because a Regulatory source outranks an Anecdotal source.`},
		{"layered", "", "a: x|b sure=0.2: y", `1 source says "x"; 1 source says "y". "x" wins among the Expert sources because the claims for it are more confident.`},
		{"votes", "", "a: x|b: x|c: y", `2 of 3 sources say "x"; 1 source says "y". "x" wins because more sources are for it (2 to 1); the votes lens itself favours neither side.`},
	} {
		if got := judged(t, c.lens, story(t, c.claims), described(t, c.description)).Judgement.Reason; got != c.want {
			t.Errorf("%s, %s:\n got %s\nwant %s", c.lens, c.claims, got, c.want)
		}
	}
	r := judged(t, "authority", told(t, "a Regulatory: 44", "b Clinical: 44.2", "c Clinical: 44.2"), described(t, `"type":"number","tolerance":"2"`))
	if !strings.Contains(r.Explanation.Decision, `its claim for "44" `) {
		t.Errorf("the regulator is not quoted as it wrote: %s", r.Explanation.Decision)
	}
}

var (
	someLenses       = []string{"skeptic", "consensus", "confidence", "authority", "layered", "recency", "votes", "trust", "truth", "epoch,skeptic"}
	someDescriptions = []string{"", `"values":"many"`, `"changes":true`, `"type":"number","unit":"mg"`, `"decay":"30d"`}
	someValues       = []string{"10 mg", "0.01 g", "15 mg", "19 mg", "30 mg", "10-20 mg", "14-16 mg", "none", "unknown"}
)

// drawSource draws the class, age and confidence of a claim.
func drawSource(t *rapid.T, name string) string {
	return fmt.Sprintf("%s %s %dd sure=%v", name, rapid.SampledFrom(assertion.SourceClasses()).Draw(t, "class"),
		rapid.SampledFrom([]int{0, 0, 3, 40, 400}).Draw(t, "age"), rapid.SampledFrom([]float64{0, 0.1, 0.8, 0.8, 1}).Draw(t, "confidence"))
}

func drawHistory(t *rapid.T) (lines []string) {
	value := rapid.SampledFrom(someValues)
	for i := range rapid.IntRange(0, 7).Draw(t, "claims") {
		who, what := drawSource(t, rapid.SampledFrom([]string{"a", "b", "c", "d", "a by=other"}).Draw(t, "source")), value.Draw(t, "value")
		switch rapid.IntRange(0, 7).Draw(t, "kind") {
		case 0:
			what = "not " + what
		case 1:
			what += " + " + value.Draw(t, "second value")
		case 2:
			if i > 0 {
				who += fmt.Sprintf(" copies=%d", rapid.IntRange(0, i-1).Draw(t, "original"))
			}
		}
		lines = append(lines, who+": "+what)
	}
	return lines
}

func TestAJudgementIsSoundAndIgnoresTheOrderOfClaims(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		name, rules := rapid.SampledFrom(someLenses).Draw(t, "lens"), described(t, rapid.SampledFrom(someDescriptions).Draw(t, "description"))
		claims := told(t, drawHistory(t)...)
		if rapid.Bool().Draw(t, "settled") {
			rules.Decision = &lens.Decision{Value: valueOf(rapid.SampledFrom(someValues).Draw(t, "decided")), Index: 3}
		}
		r := judged(t, name, claims, rules)
		if diff := cmp.Diff(r, judged(t, name, rapid.Permutation(claims).Draw(t, "order"), rules), cmpopts.EquateApprox(1e-9, 0), withoutWording); diff != "" {
			t.Fatal(diff)
		}
		if _, err := json.Marshal([]float64{r.Confidence, r.Conflict.Score, r.Conflict.Disagreement, r.Judgement.Dissent}); err != nil {
			t.Fatal(err)
		}
		j, seen := r.Judgement, map[string]bool{}
		for _, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible, j.Previous) {
			if seen[rules.Words(v)] {
				t.Fatalf("%s stands twice in %+v", rules.Words(v), j)
			}
			seen[rules.Words(v)] = true
		}
		if (len(j.Shown) == 0) != (j.Verdict == lens.Unclaimed) || (r.Winner == nil) != (r.Conflict.Status == lens.NoClaims) || j.Reason == "" || r.Explanation.Decision == "" {
			t.Fatalf("%+v\n%+v", r, j)
		}
	})
}

// The law: as long as the same value is shown, more support never worsens the verdict, and more
// dissent never improves it.
func TestTheLawOfVerdicts(t *testing.T) {
	badness := map[lens.AnswerVerdict]int{lens.Confirmed: 0, lens.SingleSource: 1, lens.Leading: 2, lens.Disputed: 3, lens.Tied: 3}
	rapid.Check(t, func(t *rapid.T) {
		name, rules := rapid.SampledFrom(someLenses).Draw(t, "lens"), described(t, rapid.SampledFrom(someDescriptions).Draw(t, "description"))
		lines := drawHistory(t)
		before := judged(t, name, told(t, lines...), rules).Judgement
		if len(before.Shown) == 0 {
			return
		}
		// Support repeats everything that is shown, so that it leaves out no value of a list.
		var given, support []string
		source := drawSource(t, "new")
		for _, v := range before.Shown {
			if v.Denied {
				support = append(support, source+": not "+rules.Words(lens.Value{Object: v.Object}))
			} else {
				given = append(given, rules.Words(v))
			}
		}
		if len(given) > 0 {
			support = append(support, source+": "+strings.Join(given, " + "))
		}
		contrary := "not " + rules.Words(before.Shown[0])
		if before.Shown[0].Denied {
			contrary = rules.Words(lens.Value{Object: before.Shown[0].Object})
		} else if rapid.Bool().Draw(t, "another value") {
			contrary = rapid.SampledFrom([]string{"77 mg", "77 mg + 78 mg"}).Draw(t, "rival")
		}
		for sign, more := range map[int][]string{1: support, -1: {source + ": " + contrary}} {
			after := judged(t, name, told(t, slices.Concat(lines, more)...), rules).Judgement
			same := slices.EqualFunc(before.Shown, after.Shown, func(a, b lens.Value) bool { return a.Object == b.Object && a.Denied == b.Denied })
			if same && sign*badness[after.Verdict] > sign*badness[before.Verdict] {
				t.Fatalf("%q\nwas %s\nwith %q it is %s", lines, inShort(rules, before), more, inShort(rules, after))
			}
		}
	})
}
