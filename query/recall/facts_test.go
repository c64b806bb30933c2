package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

// sayWith stores a message of the user, and a claim from it with some metadata.
func (m *memory) sayWith(daysAgo uint64, predicate, value, metadata string) {
	m.t.Helper()
	said := m.chat(daysAgo, "user: "+value)[0]
	m.Put(querytest.Extracted(said, m.scope+"user", predicate, value, func(a *assertion.Assertion) { a.SourceMetadata = []byte(metadata) }))
}

func TestLastingFactsComeFirstEndedOnesLeaveAndOldOnesAreDated(t *testing.T) {
	m := newMemory(t, "ann/")
	m.sayWith(400, "allergy", "latex", `{"stemedb:lasting":true}`)
	m.sayWith(300, "location", "Rome", `{"valid_until":"2020"}`)
	m.say(31, "I have a cold.", "illness", "cold")
	m.say(29, "I drive a Volvo.", "car", "Volvo")
	var got []string
	for _, line := range sectionOf(m.context("dinner", 30), "facts").Lines {
		got = append(got, line.Text)
	}
	if want := "user allergy = latex|user car = Volvo|user illness = cold (" + chat.Date(scenario.Start-31*day, 0)[:7] + ")"; strings.Join(got, "|") != want {
		t.Errorf("the facts are %q, want %q", got, want)
	}
	checkLines(t, m.context("Rome", 1), "facts", "user location is unknown (previously Rome until 2019-12-31")
	for i := range 8 {
		m.say(1, fmt.Sprint("Lamp ", i), fmt.Sprint("lamp_", i), "brass")
	}
	c := m.context("brass", 5)
	checkLines(t, c, "facts", "user lamp", "user lamp", "user lamp", "user allergy", "user lamp")
}

func TestAContextNamesAFactThatIsTooLargeToAnswer(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Put(querytest.TooLargeRent("ann/loft", scenario.Start)...)

	read := &heavyread.Read{Pool: heavyread.NewPool(4, 0), From: heavyread.Name("reader"), Weight: heavyread.Heavy}
	defer read.End()
	engine := m.NewEngine(func(view query.View) query.View { return view })
	req := find.SearchRequest{Text: "rent", Limit: 10, Filter: assertion.Filter{Subject: m.scope, SubjectPrefix: true}}
	got, err := query.Run(t.Context(), engine, query.Options{At: m.Log.Clock, Scope: m.scope, Throttle: read}, recall.Context, req)
	if err != nil {
		t.Fatal(err)
	}
	if notes := fmt.Sprint(got.Response.Context.Notes); !strings.Contains(notes, `ann/loft\" is unanswered`) {
		t.Errorf("the notes are %s", notes)
	}
}

func TestADisputeNamesItsSpeakers(t *testing.T) {
	m := newMemory(t, "team/")
	m.sayWith(2, "desk", "north", `{"stemedb:speaker":"Ada"}`)
	m.sayWith(2, "desk", "south", `{"stemedb:speaker":"Bo); x"}`)
	checkLines(t, m.context("dinner", 30), "facts", `user desk = north or south (disputed; Ada said north; "Bo); x" said south)`)
}

func TestAMessageIsShownUntilAModelHasReadIt(t *testing.T) {
	m := newMemory(t, "ann/")
	m.say(9, "I live in Graz.", "lives_in", "Graz")
	passages := querytest.Passages(m.scope, "later", "user: We have moved to Ghent.", "user: The sun is out.")
	for i, p := range passages {
		mark := chat.Mark{Number: i + 1, First: i + 1, Last: i + 1, Key: chat.Digest("key"), ID: chat.Digest(""), Extract: true}
		p.SourceMetadata = []byte(querytest.AsJSON(map[string]any{chat.MetaMessage: mark}))
		p.Signatures = nil
		if err := p.Normalize(); err != nil {
			t.Fatal(err)
		}
		p.Sign(claimtest.Key("owner"), querytest.Now)
		m.Put(p)
	}
	m.markRead(passages[1])
	for _, words := range []string{"Where do I live?", "dinner"} {
		c := m.context(words, 30)
		checkLines(t, c, "latest", `"user: We have moved`)
		if c.Sections[0].Share > 0.6 {
			t.Errorf("%s: the facts may take %v of the budget", words, c.Sections[0].Share)
		}
	}
	if heading := sectionOf(m.context("Ghent", 30), "quotations").Heading; !strings.Contains(heading, "Nothing was checked") {
		t.Errorf("the heading is %q", heading)
	}
	m.markRead(passages[0])
	checkLines(t, m.context("Where do I live?", 30), "latest")
}
