package pages

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestEveryPageGivesTheOneAnswer(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	say := func(predicate, value, source string) *client.ClaimBuilder {
		return draft("ferry", predicate, assertion.Text(value), source)
	}
	s.must(s.api.DescribePredicate(t.Context(), &assertion.Schema{Name: "cargo", Values: assertion.ValuesMany}))
	b.open("/console/predicate?name=captain").shows("The newest value holds").press("Save", "values", "one", "changes", "on")
	for _, claim := range []*client.ClaimBuilder{
		say("flag", "Malta", "A register"),
		say("voyage", "6 weeks", "A register"), say("voyage", "42 days", "A timetable"),
		say("hull", "steel", "A register"), say("hull", "wood", "A blog").Confidence(0.05),
		say("colour", "red", "A register"), say("colour", "blue", "A blog").Confidence(0.5),
		say("port", "Oban", "A register"), say("port", "Leith", "A timetable"),
		say("engine", "steam", "A register").Metadata(map[string]any{"title": "A register", "denies": true}),
		say("cargo", "cars", "A register"), say("cargo", "mail", "A timetable").Confidence(0.7),
		say("captain", "Ada", "A register").At(year2020), say("captain", "Ben", "A timetable").At(year2022),
	} {
		s.state("ada", claim)
	}
	for predicate, want := range map[string]struct{ word, values string }{
		"flag":    {"Single source", "Malta A register Clinical"},
		"voyage":  {"Confirmed", "42 days A timetable"},
		"hull":    {"Leading", "Against wood"},
		"colour":  {"Disputed", "Answer red Against blue"},
		"port":    {"Tied", "Answer Leith Tied"},
		"engine":  {"Single source", "not steam A register"},
		"cargo":   {"Single source", "Answer mail Single source"},
		"captain": {"Leading", "Previously Ada"},
	} {
		a, err := s.api.Answer(t.Context(), client.Query{Subject: "ferry", Predicate: predicate})
		s.must(nil, err)
		line := a.Text + " " + want.word
		b.open(question("ferry", predicate)).shows(line, a.Reason).in("evidence").shows(want.values)
		b.open("/console/table").hasCells(a.Text + ", " + want.word)
		for _, list := range []string{
			question("ferry", predicate) + "&brief=true", "/?q=ferry+" + predicate, "/console/entity?name=ferry",
			question("ferry", predicate) + "&history=as_of", question("ferry", predicate) + "&history=known_at",
		} {
			b.open(list).shows(line).lacks("Agreed", "Unanimous", "Contested")
		}
	}
	b.open(question("ferry", "colour") + "&lens=trust").shows("are more confident").lacks("given the trust")
	b.open(question("ferry", "engine")).in("claims").click("A register").in("impact").shows("engine not steam (no answer)")

	work := b.open("/console/work").shows("Tied", "Disputed").lacks("hull")
	if all := text(work.root); strings.Index(all, "ferry · port") > strings.Index(all, "ferry · colour") {
		t.Errorf("the question with most dissent is not first: %s", all)
	}
	work.press("Settle on blue").shows("ferry · colour is settled on blue")
	b.open("/console/work").lacks("colour")
	b.counted("/").in("disputes").shows("ferry · port").lacks("colour")
	var signed v1.Receipt
	b.open(question("ferry", "colour")).shows("blue Settled")
	raw := b.open(receiptOf(question("ferry", "colour"))).raw
	s.must(nil, json.Unmarshal([]byte(raw), &signed))
	s.must(receipt.Verify(&signed))
	if proven, _ := json.Marshal(signed.Statement.Answer); !strings.Contains(string(proven), `"settled"`) || !strings.Contains(string(proven), "blue") {
		t.Errorf("the receipt proves %s", proven)
	}
}

func TestAQuestionIsReadInTheSpellingInUse(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	s.state("ada", draft("Outer Harbour", "berth_count", assertion.Number(5), "A chart"))
	p := b.open(question("outer_harbour", "Berth count")).shows("5 Single source", "outer_harbour")
	p.click("Use my spelling").shows("No answer")
	if raw := p.click("Download proof").raw; !strings.Contains(raw, "Outer Harbour") {
		t.Errorf("the proof is for another question: %s", raw)
	}
	s.state("ben", draft("outer_harbour", "berth_count", assertion.Number(6), "A pilot"))
	b.open(question("outer_harbour", "berth_count")).shows("6 Single source", "under another spelling", "Outer Harbour · berth count")
}

func TestSeparatingNamesSaysWhatStillJoinsThem(t *testing.T) {
	s := start(t, 1)
	for _, link := range [][2]string{{"Quay", "Wharf"}, {"Pier", "Wharf"}, {"Quay", "Pier"}} {
		s.must(s.api.SetAlias(t.Context(), &assertion.Alias{Name: link[0], Canonical: link[1]}))
	}
	s.signIn(rootKey).open("/console/entity?name=Wharf").press("Separate").
		status(http.StatusConflict).shows("The alias is removed", "still joined", "is an alias of")
}
