package texts_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// diary stores, extracts and forgets texts about one question, as a client does.
type diary struct {
	*querytest.Fixture
	subject string
	ids     []string
	// passages are those of all texts, in order.
	passages []assertion.Hash
	steps    uint64
}

// tell stores a text such as "add Graz; update Porto", which has a message for each item. "3: " before it
// says that it is so many days old. An item may be "update !Graz" or "update Porto replaces Graz".
func (d *diary) tell(line string) {
	req := v1.TextRequest{AgentID: owner, Source: fmt.Sprint(d.subject, len(d.ids))}
	var days uint64
	if age, rest, dated := strings.Cut(line, ": "); dated {
		fmt.Sscan(age, &days)
		line = rest
	}
	var items []map[string]any
	for item := range strings.SplitSeq(line, "; ") {
		words := append(strings.Fields(item), "", "")
		value, denies := strings.CutPrefix(words[1], "!")
		req.Messages = append(req.Messages, v1.TextMessage{Text: fmt.Sprint(item, " no", len(items)), Timestamp: new(now - days*86400)})
		items = append(items, map[string]any{"subject": d.subject, "predicate": "p", "action": words[0], "value": strings.Split(value, "+"),
			"denies": denies, "replaces": words[3], "quote": req.Messages[len(items)].Text})
	}
	slices.Reverse(items) // the order of the messages counts
	text := querytest.Run(d.Fixture, texts.PrepareText, req)
	for _, passage := range text.Passages {
		sign(d.Fixture, passage)
	}
	reply, _ := json.Marshal(items)
	for _, claim := range querytest.Run(d.Fixture, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0], Reply: new(string(reply))}).Claims {
		d.state(claim)
	}
	d.ids, d.passages = append(d.ids, text.ID), append(d.passages, text.Parts[0]...)
}

func (d *diary) state(claim v1.ExtractedClaim) {
	sign(d.Fixture, claim.Assertion)
	for _, old := range claim.Replaces {
		d.supersede(old, assertion.Replaces, new(claim.Assertion.ContentHash()))
	}
}

func (d *diary) supersede(h assertion.Hash, how assertion.SupersessionType, by *assertion.Hash) {
	d.steps++
	s := &assertion.Supersession{Superseded: h, Type: how, By: by, Timestamp: now + d.steps}
	s.Sign(claimtest.Key("owner"))
	d.Write(s)
}

func (d *diary) forget(n int) { d.carryOut(v1.ForgetRequest{AgentID: owner, Text: d.ids[n]}) }

func (d *diary) carryOut(req v1.ForgetRequest) { d.send(d.plan(req)) }

// plan returns the records of all pages.
func (d *diary) plan(req v1.ForgetRequest) (records []v1.ForgetRecord) {
	req.Records = true
	for more := true; more; more = req.Cursor != "" {
		page := querytest.Run(d.Fixture, texts.PrepareForget, req)
		records = append(records, page.Records...)
		req.Cursor = page.NextCursor
	}
	return records
}

func (d *diary) send(records []v1.ForgetRecord) {
	for _, r := range records {
		s := &assertion.Supersession{Superseded: r.Superseded, Type: r.Type, Timestamp: r.Timestamp}
		if r.Replacement != nil {
			sign(d.Fixture, *r.Replacement)
			s.By = new(r.Replacement.ContentHash())
		}
		s.Sign(claimtest.Key("owner"))
		d.Write(s)
	}
}

// answer has the shown values and the rivals in one sorted list, "?" if they are in dispute, and the previous values.
func (d *diary) answer() string {
	a := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(d.subject, "p"), Lens: query.ParsedDefaultLens})
	sorted := func(values []v1.AnswerValue) (words []string) {
		for _, v := range values {
			words = append(words, v.Text)
		}
		slices.Sort(words)
		return words
	}
	words := sorted(slices.Concat(a.Shown, a.Against))
	if a.Verdict == v1.VerdictTied || a.Verdict == v1.VerdictDisputed {
		words = append(words, "?")
	}
	if len(a.Previously) > 0 {
		words = append(append(words, "was"), sorted(a.Previously)...)
	}
	return strings.Join(words, " ")
}

func TestExtractionKeepsConflictsAndTime(t *testing.T) {
	f := querytest.Empty(t)
	for i, c := range [][2]string{
		{"add Graz; contradict Linz", "Graz Linz ?"},
		{"add Graz; add Linz", "Graz Linz ?"},
		{"contradict Graz; contradict Linz; contradict Wels", "Graz Linz Wels ?"},
		{"add Graz; contradict !Graz", "Graz not Graz ?"},
		{"add Graz; add Graz", "Graz"},
		{"add Graz; update Porto; update Graz", "Graz"},
		{"add Graz; contradict Linz; update Porto", "Porto"},
		{"add nuts; also soy", "nuts soy"},
		{"add nuts+soy; add soy", "nuts soy"},
		{"add nuts|also soy|also egg|add soy|add nuts", "egg nuts soy"},
		{"add nuts|9: also soy", "nuts soy"},
		{"add nuts|also soy|update egg replaces nuts", "egg soy"},
		{"add nuts+soy|update egg replaces soy", "egg nuts"},
		{"add nuts|also soy|update !nuts", "soy"},
		{"add nuts|also soy|contradict egg", "egg nuts soy ?"},
		{"add nuts+soy|add soy", "nuts soy ?"},
		{"add nuts|also soy|-0", "soy"},
		{"add nuts|also soy|-1", "nuts"},

		{"add Porto|900: update Graz", "Porto was Graz"},
		{"add Porto|900: update Graz replaces Linz", "Porto was Graz"},
		{"add Porto|900: update !Porto", "Porto"},
		{"add Porto|900: update Porto", "Porto"},
		{"update Porto|900: add Graz", "Porto was Graz"},
		{"add Porto|9: add Graz", "Graz Porto ?"},
		{"20: add Linz|add Porto|9: update Graz", "Porto was Graz"},
		{"add Porto|9: update Graz|update Faro", "Faro was Graz"},
		{"add Porto|9: update Graz|20: update Linz|-0", "Graz was Linz"},

		{"add Graz|update Porto|-1", "Graz"},
		{"add Graz|update Porto|-1|-1", "Graz"},
		{"add Graz|update Porto|update Porto|-1", "Porto"},
		{"add Graz|update Porto|-1|update Faro|-1", "Faro"},
		{"add Graz|contradict Linz|update Porto|-2", "Graz Linz ?"},
		{"add nuts|also soy|update egg|-2", "nuts soy"},
		{"add nuts|update !nuts|-1", "nuts"},
		{"add nuts|update !nuts|update !nuts|-1", "not nuts"},
		{"add nuts+soy|update egg replaces soy|-1", "nuts soy"},
	} {
		d := diary{Fixture: f, subject: fmt.Sprint("case ", i)}
		for step := range strings.SplitSeq(c[0], "|") {
			if step[0] == '-' {
				d.forget(int(step[1] - '0'))
			} else {
				d.tell(step)
			}
		}
		if got := d.answer(); got != c[1] {
			t.Errorf("%s: %q, want %q", c[0], got, c[1])
		}
	}
}

func TestTheNewestTextThatIsLeftAnswersInAnyOrder(t *testing.T) {
	f, orders := querytest.Empty(t), []string{"012", "021", "102", "120", "201", "210"}
	for _, cities := range [][]string{{"Graz", "Porto", "Faro"}, {"Graz", "Porto", "Graz"}, {"Graz", "Porto", "Porto"}} {
		for _, told := range orders {
			for _, forgotten := range orders {
				d, left := diary{Fixture: f, subject: fmt.Sprint(cities, " ", told, " ", forgotten)}, slices.Clone(cities)
				for _, n := range told {
					d.tell(fmt.Sprintf("%d: update %s", '3'-n, cities[n-'0']))
				}
				for _, n := range forgotten {
					d.forget(strings.IndexRune(told, n))
					left[n-'0'] = ""
					want := strings.Fields("- " + strings.Join(left, " "))
					if got, _, _ := strings.Cut(d.answer(), " was"); got != strings.Trim(want[len(want)-1], "-") {
						t.Errorf("%s: %q when %q are left", d.subject, got, left)
					}
				}
			}
		}
	}
}

func TestAnOlderUpdateGivesWayToOthersOnlyIfTheyAreAsStrong(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.ClaimOf("register: Ada p Porto"))
	d := diary{Fixture: f, subject: "Ada"}
	d.tell("9: update Graz")
	if d.answer() != "Porto was Graz" {
		t.Errorf("against an expert: %s", d.answer())
	}
	req := request("I moved to Linz.")
	req.SourceClass, req.Messages[0].Timestamp = new(assertion.Regulatory), new(now-100)
	text := querytest.Run(f, texts.PrepareText, req)
	sign(f, text.Passages[0])
	out := querytest.Run(f, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0], Reply: reply(`"quote":"moved to Linz","predicate":"p","value":"Linz","action":"update"`)})
	if out.Claims[0].Assertion.Qualified() {
		t.Errorf("a weaker source has ended %s", out.Claims[0].Assertion.SourceMetadata)
	}
}

func TestForgettingOnePassageLeavesTheRestOfItsText(t *testing.T) {
	f := querytest.Empty(t)
	for i, c := range []struct {
		text     string
		passages []int
		want     string
	}{
		{"add Graz; update Porto", []int{1}, "Graz"},
		{"add Graz; update Porto", []int{0}, "Porto"},
		{"add Graz; update Porto", []int{0, 1}, ""},
		{"add Graz; update Porto; update Faro", []int{1}, "Faro"},
		{"add Graz; update Porto; update Faro", []int{1, 2}, "Graz"},
		{"add nuts; also soy; also egg", []int{1, 1}, "egg nuts"},
	} {
		d := diary{Fixture: f, subject: fmt.Sprint("case ", i)}
		d.tell(c.text)
		for _, n := range c.passages {
			d.carryOut(v1.ForgetRequest{AgentID: owner, Passage: &d.passages[n]})
		}
		if got := d.answer(); got != c.want {
			t.Errorf("%s without %v: %q, want %q", c.text, c.passages, got, c.want)
		}
	}
}

func TestWhatWasRetractedDoesNotComeBack(t *testing.T) {
	d := diary{Fixture: querytest.Empty(t), subject: "Ada"}
	graz := querytest.Says("Ada", "p", "Graz", "form")
	d.Write(graz)
	d.tell("update Porto")
	d.supersede(graz.ContentHash(), assertion.Retracts, nil)
	d.forget(0)
	if d.answer() != "" {
		t.Errorf("the answer is %s", d.answer())
	}
}

func TestForgettingTakesWhatATextHasReplacedOnce(t *testing.T) {
	for _, req := range []v1.ForgetRequest{{AgentID: owner, Subject: "Ada", Predicate: "p"}, {AgentID: owner, All: true}} {
		d := diary{Fixture: querytest.Empty(t), subject: "Ada"}
		d.Write(querytest.Says("Ada", "p", "Graz", "form"))
		d.tell("update Linz")
		d.tell("update Porto")
		d.tell("update Faro")
		d.forget(0)
		got := querytest.Run(d.Fixture, texts.PrepareForget, req).Texts
		if !req.All && (len(got) != 2 || slices.Contains(got, d.ids[0])) {
			t.Errorf("the texts %v are said to stay, want %v", got, d.ids[1:])
		}
		d.carryOut(req)
		if again := querytest.Run(d.Fixture, texts.PrepareForget, req).Claims; len(again) > 0 {
			t.Errorf("%+v takes %v again", req, again)
		}
		for n := range d.ids {
			d.forget(n)
			if d.answer() != "" {
				t.Errorf("%+v and text %d: the answer is %s", req, n, d.answer())
			}
		}
	}
}

func TestAModelIsNotShownTheFactsOfASimilarAddress(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.Says("jo_king@example.org", "allergy", "nuts", "a"), querytest.Says("jo-king@example.org", "allergy", "soy", "a"))
	text := store(f, "Write to jo-king@example.org.")
	out := querytest.Run(f, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0]})
	if shown := out.Messages[1].Content; strings.Contains(shown, "nuts") || !strings.Contains(shown, "soy") || !json.Valid(out.Schema) {
		t.Errorf("the model is shown %s", shown)
	}
}
