package lens_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// voices makes claims of the same weight, each by an agent and on a source of its own:
// texts, or numbers and booleans as they are. metadata stands behind a "|".
func voices(values ...any) (claims []*assertion.Claim) {
	for i, v := range values {
		s := said{agent: fmt.Sprint("a", i), source: fmt.Sprint("s", i), class: assertion.Expert, confidence: 0.8, index: uint64(i + 1)}
		metadata := ""
		switch v := v.(type) {
		case string:
			text, more, _ := strings.Cut(v, "|")
			s.value, metadata = assertion.Text(text), more
		case int:
			s.value = assertion.Number(float64(v))
		case float64:
			s.value = assertion.Number(v)
		case bool:
			s.value = assertion.Boolean(v)
		case assertion.ObjectValue:
			s.value = v
		}
		c := s.claim()
		if metadata != "" {
			c.SourceMetadata = json.RawMessage(metadata)
			c.Hash = c.ContentHash()
		}
		claims = append(claims, c)
	}
	return claims
}

func ask(t *testing.T, name string, claims []*assertion.Claim, g lens.Grouping, rules lens.Rules) *lens.Resolution {
	t.Helper()
	return resolve(t, name, withAll(lens.Read("Semaglutide", "nausea_rate", claims, at, g, rules)))
}

// groups are the values of an answer, each with those that count for it.
func groups(r *lens.Resolution) (out []string) {
	if r.Winner == nil {
		return nil
	}
	for _, c := range append([]lens.Candidate{*r.Winner}, r.RunnersUp...) {
		text := fmt.Sprintf("%s %d", c.Object, c.Voices)
		for _, o := range c.Others {
			text += " = " + o.String()
		}
		out = append(out, text)
	}
	return out
}

func TestValuesThatCountAsOne(t *testing.T) {
	percent := &assertion.Schema{Name: "nausea_rate", Type: assertion.TypeNumber, Unit: "%", Values: assertion.ValuesOne}
	near := &assertion.Schema{Name: "nausea_rate", Type: assertion.TypeNumber, Values: assertion.ValuesOne, Tolerance: "1"}
	day := &assertion.Schema{Name: "nausea_rate", Type: assertion.TypeDate, Values: assertion.ValuesOne}
	for name, tc := range map[string]struct {
		claims      []*assertion.Claim
		rules       lens.Rules
		want        []string
		status      lens.Status
		description string
	}{
		"case and spaces do not matter": {claims: voices("Obesity", "Obesity", " obesity", "OBESITY  "), want: []string{"Obesity 4 =  obesity = OBESITY  "}, status: lens.Unanimous},
		"a number is its own text":      {claims: voices(44.2, 44.2, "44.2", "44.20"), want: []string{"44.2 3 = 44.2", "44.20 1"}, status: lens.Contested},
		"a reference is its name":       {claims: voices(assertion.Reference("Obesity"), "Obesity"), want: []string{"Obesity 2 = →Obesity"}, status: lens.Unanimous},
		"seven spellings of one number": {claims: voices(44.2, 44.2, "44.2 %", "44.2%", "44,2", "44.20 percent", "44.2"), rules: lens.Rules{Description: percent},
			want: []string{"44.2 7 = 44,2 = 44.2 = 44.2% = 44.2 % = 44.20 percent"}, status: lens.Unanimous},
		"a range is for the strongest value inside": {claims: voices(44.2, 44.2, 47, "40–48 %"), rules: lens.Rules{Description: percent},
			want: []string{"44.2 3 = 40–48 %", "47 1"}, status: lens.Contested},
		"tolerance does not chain": {claims: voices(10, 10, 11, 12, 13), rules: lens.Rules{Description: near}, want: []string{"10 3 = 11", "12 2 = 13"}, status: lens.Contested},
		"a year contains its days": {claims: voices("2024", "5 March 2024", "2024-03-05", "2024-03"), rules: lens.Rules{Description: day},
			want: []string{"2024-03-05 4 = 2024 = 2024-03 = 5 March 2024"}, status: lens.Unanimous},
		"aliases are one name": {claims: voices("Sema", "Semaglutide", "semaglutide", "Tirzepatide"),
			rules: lens.Rules{Alias: func(name string) string { return map[string]string{"Sema": "Semaglutide"}[name] }},
			want:  []string{"Sema 3 = Semaglutide = semaglutide", "Tirzepatide 1"}, status: lens.Contested},
	} {
		r := ask(t, "consensus", tc.claims, lens.Grouping{}, tc.rules)
		if diff := cmp.Diff(tc.want, groups(r)); diff != "" || r.Conflict.Status != tc.status {
			t.Errorf("%s: %s (-want +got):\n%s", name, r.Conflict.Status, diff)
		}
	}
}

func TestAgeIsAChoice(t *testing.T) {
	old := voices("a", "b", "b")
	for _, c := range old[1:] {
		c.SourceClass, c.Timestamp, c.Commit.At = assertion.Anecdotal, at-400*day, at-400*day
	}
	old[0].SourceClass = assertion.Anecdotal
	r := ask(t, "skeptic", old, lens.Grouping{}, lens.Rules{})
	if r.Winner.Object != assertion.Text("a") || r.Conflict.Status != lens.Contested || !r.Conflict.Aged {
		t.Errorf("without a choice: %s, %+v", r.Winner.Object, r.Conflict)
	}
	class, none := assertion.Decay{}, assertion.NoDecay()
	r = ask(t, "skeptic", old, lens.Grouping{}, lens.Rules{Decay: &class})
	if r.Winner.Object != assertion.Text("a") || r.Conflict.Status != lens.Agreed {
		t.Errorf("by class: %s, %+v", r.Winner.Object, r.Conflict)
	}
	r = ask(t, "skeptic", old, lens.Grouping{}, lens.Rules{Decay: &none})
	if r.Winner.Object != assertion.Text("b") || r.Conflict.Status != lens.Contested || r.Conflict.Aged {
		t.Errorf("without decay: %s, %+v", r.Winner.Object, r.Conflict)
	}
	timeless := &assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesOne, Decay: "none"}
	r = ask(t, "skeptic", old, lens.Grouping{}, lens.Rules{Description: timeless})
	if r.Winner.Object != assertion.Text("b") {
		t.Errorf("by a description without decay: %s", r.Winner.Object)
	}
}

// The newest claim answers, though its source gives the value more firmly elsewhere.
func TestTheNewestClaimIsNotTheStrongest(t *testing.T) {
	claims := voices("a", "b", "a")
	claims[2].SourceHash, claims[2].Timestamp, claims[2].Confidence = claims[0].SourceHash, claims[0].Timestamp+5, 0.1
	claims[1].Timestamp = claims[0].Timestamp + 1
	r := ask(t, "recency", claims, lens.Grouping{}, lens.Rules{})
	if r.Winner.Object != assertion.Text("a") || *r.Winner.Claim != claims[2].Hash {
		t.Errorf("%v by %v, not the newest", r.Winner.Object, r.Winner.Claim)
	}
}

func TestPeriods(t *testing.T) {
	// at is in January 2027.
	chiefs := voices(`Ada|{"valid_from":"2019","valid_until":"2024"}`, `Ada|{"valid_from":"2019","valid_until":"2024"}`, `Bob|{"valid_from":"2024"}`)
	if r := ask(t, "consensus", chiefs, lens.Grouping{}, lens.Rules{}); r.Winner.Object != assertion.Text("Bob") || r.Conflict.Status != lens.Unanimous || r.Explanation.Elsewhen != 2 {
		t.Errorf("now: %v, %+v", r.Winner, r.Conflict)
	}
	if r := ask(t, "consensus", chiefs[:2], lens.Grouping{}, lens.Rules{}); r.Winner != nil || !strings.Contains(r.Explanation.Decision, "no claim holds at that time; 2 claims at others") {
		t.Errorf("without a successor: %v, %s", r.Winner, r.Explanation.Decision)
	}
}

func TestDenials(t *testing.T) {
	many := lens.Rules{Description: &assertion.Schema{Name: "nausea_rate", Values: assertion.ValuesMany}}
	treats := voices("obesity", "obesity", "diabetes")
	if r := ask(t, "skeptic", treats, lens.Grouping{}, many); r.Conflict.Status != lens.Unanimous || !r.Winner.Holds || !r.RunnersUp[0].Holds {
		t.Errorf("what nobody denies: %+v", r.Conflict)
	}
	r := ask(t, "skeptic", append(treats, voices("", "", "", `Diabetes|{"denies":true}`)[3]), lens.Grouping{}, many)
	if r.Conflict.Status != lens.Contested || r.RunnersUp[0].Denied.Voices != 1 || !r.RunnersUp[0].Holds {
		t.Errorf("what one denies: %+v, %+v", r.Conflict, r.RunnersUp)
	}
	r = ask(t, "skeptic", voices("a", "a", "b", `a|{"denies":true}`, `a|{"denies":true}`, `a|{"denies":true}`), lens.Grouping{}, lens.Rules{})
	if r.Winner.Object != assertion.Text("b") || r.RunnersUp[0].Holds {
		t.Errorf("what more deny than state wins: %v", r.Winner)
	}
	r = ask(t, "consensus", voices(assertion.Reference(lens.UnknownValue), assertion.Reference(lens.UnknownValue), "a"), lens.Grouping{}, lens.Rules{})
	if r.Winner.Object != assertion.Text("a") || r.Conflict.Status != lens.Unanimous {
		t.Errorf("who does not know: %v, %+v", r.Winner, r.Conflict)
	}
	r = ask(t, "consensus", voices(assertion.Reference(lens.NoValue), "a"), lens.Grouping{}, many)
	if r.Conflict.Status != lens.Contested {
		t.Errorf("who says that there is none: %+v", r.Conflict)
	}
	// Who denies later what it has stated on a source has changed its mind.
	changed := voices("a", "b", `a|{"denies":true}`)
	changed[2].Signatures, changed[2].SourceHash, changed[2].Timestamp = changed[0].Signatures, changed[0].SourceHash, changed[0].Timestamp+1
	r = ask(t, "consensus", changed, lens.Grouping{}, lens.Rules{})
	if r.Winner.Object != assertion.Text("b") || r.Explanation.Voices != 1 {
		t.Errorf("a change of mind: %v", groups(r))
	}
}

// An answer does not depend on the order of the claims, and every lens answers.
func TestReadingDoesNotDependOnTheOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var values []any
		for range rapid.IntRange(1, 8).Draw(t, "claims") {
			values = append(values, rapid.SampledFrom([]any{1, 2, "1", " 2", "1-2", "A", "a", `a|{"denies":true}`, `2|{"valid_until":"2024"}`, assertion.Reference(lens.NoValue)}).Draw(t, "value"))
		}
		claims := voices(values...)
		rules := lens.Rules{Agents: rapid.Bool().Draw(t, "agents")}
		if rapid.Bool().Draw(t, "described") {
			rules.Description = &assertion.Schema{Type: assertion.TypeNumber, Values: rapid.SampledFrom([]string{"one", "many"}).Draw(t, "values")}
		}
		g := lens.Grouping{Tolerance: lens.Tolerance{Absolute: float64(rapid.IntRange(0, 1).Draw(t, "tolerance"))}, Hierarchy: rapid.Bool().Draw(t, "hierarchy")}
		answers := func(claims []*assertion.Claim) string {
			var out strings.Builder
			for _, name := range []string{"recency", "consensus", "confidence", "authority", "votes", "trust", "truth", "layered", "skeptic"} {
				r := resolveIn(t, name, withAll(lens.Read("Semaglutide", "nausea_rate", claims, at, g, rules)))
				fmt.Fprintln(&out, name, groups(r), r.Conflict, r.Confidence)
			}
			return out.String()
		}
		if diff := cmp.Diff(answers(claims), answers(rapid.Permutation(claims).Draw(t, "order"))); diff != "" {
			t.Error(diff)
		}
	})
}
