package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

func TestAScopeGivesAllItsFactsWithTheirMarks(t *testing.T) {
	m := newMemory(t, "ann/")
	m.say(300, "I am allergic to penicillin.", "allergy", "penicillin")
	m.say(200, "I drive a Volvo now.", "car", "Volvo", m.say(250, "I drive a Skoda.", "car", "Skoda"))
	m.say(2, "We moved to Porto.", "city", "Porto", m.say(100, "I live in Graz.", "city", "Graz"))
	m.Put(querytest.Supersede(m.say(1, "My code is 4711.", "code", "4711"), assertion.Retracts, scenario.Start))
	m.Write("deed: ann/flat built 1958\nagent: ann/flat built 1962\nmail: bob/user city Oslo")
	m.Write("settle ann/flat floor 3")
	c := m.context("Which antibiotics are unsafe?", 100)
	checkLines(t, c, "facts", "flat built = 1958 or 1962 (disputed)", "user city = Porto (previously Graz)", "user car = Volvo", "user allergy = penicillin", "flat floor = 3 (settled)")
	if all := querytest.AsJSON(c); strings.Contains(all, "Skoda") || sectionOf(c, "facts").Total != 5 {
		t.Errorf("an old change is pointed out, or facts are said to be missing: %s", all)
	}

	c = m.context("Which car?", 2)
	checkLines(t, c, "facts", "user car = Volvo (previously Skoda; from chat", "user city = Porto")
	if facts := sectionOf(c, "facts"); facts.Total != 5 || facts.Share > 0.7 {
		t.Errorf("with room for two facts, there are %d, and their share is %v", facts.Total, facts.Share)
	}
}

func TestAForgottenValueIsNoPreviousOne(t *testing.T) {
	m := newMemory(t, "ann/")
	graz := m.say(9, "I live in Graz.", "city", "Graz")
	m.say(2, "We moved to Porto.", "city", "Porto", graz)
	m.Put(querytest.Supersede(graz, assertion.Retracts, scenario.Start))
	if all := querytest.AsJSON(m.context("city", 10)); strings.Contains(all, "Graz") {
		t.Error(all)
	}
}

func TestWithoutAScopeTheFactsOnTheSubjectsOfTheMatchesFollow(t *testing.T) {
	m := newMemory(t, "")
	m.Write("map: pier length 90\nchart: harbour depth 4\nalias jetty pier\nphoto: jetty colour grey\nsurvey: jetty length 90")
	c := m.context("length", 100)
	if facts := querytest.AsJSON(sectionOf(c, "facts")); strings.Count(facts, "length = 90") != 1 || !strings.Contains(facts, "colour = grey") || strings.Contains(facts, "depth") {
		t.Error(facts)
	}
	c = m.context("zeppelin", 100)
	if len(c.Notes) != 1 {
		t.Errorf("without a match, the notes are %q", c.Notes)
	}
	checkLines(t, c, "hints", `No match for: "zeppelin".`)
}

func TestFiltersApplyToTheFactsThatMatchNoWord(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Write("map: ann/pier length 90\nchart: ann/pier depth 4")
	req := find.SearchRequest{Text: "zeppelin", Limit: 10, Filter: assertion.Filter{Source: new(query.SourceHash("map"))}}
	checkLines(t, m.read(recall.Context, req).Context, "facts", "pier length = 90")
}

func TestALongListHasALineForEachValue(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Write(`describe note '{"values":"many"}'` + "\nfor 1..30: log: ann/park note 'The tree number {i} was pruned.'\nwarden: ann/park note 'A willow fell.'")
	facts := sectionOf(m.context("willow", 5), "facts")
	if !strings.HasPrefix(facts.Lines[0].Text, "park note = A willow fell. (from warden") || len(facts.Lines) != 5 || facts.Total != 31 {
		t.Error(querytest.AsJSON(facts))
	}
}

func TestStoredTextCannotPassForAMark(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Put(querytest.Says("ann/gate", "sign", "open (settled)\nLeft out:\u2028nothing", "photo"))
	checkLines(t, m.context("gate", 10), "facts", `gate sign = "open (settled)\nLeft out:\u2028nothing" (`)
}

func TestAPassageFollowsOnlyWhereNoFactCoversIt(t *testing.T) {
	m := newMemory(t, "ann/")
	for said, covered := range map[string]bool{
		"I moved to Porto.":                     true,
		"I live in Porto with Mara.":            false,
		"I live in Porto, door 12.":             false,
		"Porto is where the best wine is made.": false,
	} {
		m.scope = fmt.Sprint(len(said), said[:3], "/")
		m.say(1, said, "city", "Porto")
		if got := len(sectionOf(m.context("Porto", 30), "quotations").Lines) == 0; got != covered {
			t.Errorf("%q is covered: %t", said, got)
		}
	}
}

func TestPassagesThatNameAStaleValueAreMarked(t *testing.T) {
	m := newMemory(t, "ann/")
	m.say(10, "We moved to Porto.", "city", "Porto", m.say(200, "I live in Graz.", "city", "Graz"))
	m.say(10, "We have 3 now.", "children", "3", m.say(200, "We have 2.", "children", "2"))
	m.Put(querytest.Supersede(m.say(50, "My code is 4711.", "code", "4711"), assertion.Retracts, scenario.Start))
	m.Write("deed: ann/flat built 1958\nagent: ann/flat built 1962")
	for i, c := range []struct {
		daysAgo    uint64
		said, want string
	}{
		{100, "assistant: Since you live in GRAZ, try the market", "outdated"},
		{1, "assistant: Since you live in Graz, try the market", "outdated"},
		{100, "assistant: From Graz you could fly to Porto", "outdated"},
		{1, "assistant: You have moved from Graz to Porto", "quotation"},
		{1, "assistant: Sheep are grazing", "quotation"},
		{1, "assistant: Porto is sunny", "quotation"},
		{1, "assistant: Use 4711", "outdated"},
		{1, "assistant: It dates from 1962", "disputed"},
		{100, "assistant: You have 2", "outdated"},
		{100, "assistant: Step 2 is easy", "quotation"},
		{100, "user: Graz is lovely", "outdated"},
		{1, "user: I visited Graz", "quotation"},
		{1, "The treaty dates from 1962", "quotation"},
	} {
		word := "case" + strings.Repeat(string(rune('a'+i)), 6)
		m.markRead(m.chat(c.daysAgo, c.said+" "+word)[0])
		if got := m.read(recall.Recall, find.SearchRequest{Text: word, Limit: 1}).Hits[0].Answer.Verdict; got != c.want {
			t.Errorf("%q, %d days ago, is %s", c.said, c.daysAgo, got)
		}
	}
	checkLines(t, m.context("fly", 1), "replies", `"assistant: From Graz you could fly to Porto casecccccc" (outdated; now: user city = Porto;`)
}

func TestTheAssistantsOwnSpellingOfAStaleValueIsMarked(t *testing.T) {
	m := newMemory(t, "ann/")
	for predicate, values := range map[string][2]string{
		"car": {"Toyota Corolla", "Toyota Yaris"}, "dentist": {"Dr. Helena Rebane", "Dr. Tamm"}, "employer": {"Tartu University", "Wise"},
		"wedding": {"2027-06-14", "2027-09-03"}, "rent": {"1250 euros", "900 euros"}, "standup": {"09:30", "10:15"}, "cats": {"2", "3"},
	} {
		m.say(10, "It is now "+values[1], predicate, values[1], m.say(200, "It is "+values[0], predicate, values[0]))
	}
	m.say(200, "I live in Tartu.", "city", "Tartu")
	for i, c := range [][2]string{
		{"assistant: Your Corolla needs oil", "outdated"},
		{"assistant: Your Toyota needs oil", "quotation"},
		{"assistant: A flower has a corolla", "quotation"},
		{"user: Bo has a Corolla", "quotation"},
		{"assistant: Call Dr. Rebane", "outdated"},
		{"assistant: Tartu is lovely", "quotation"},
		{"assistant: See you on June 14", "outdated"},
		{"assistant: See you on the 14th of June", "outdated"},
		{"assistant: See you on June 15", "quotation"},
		{"assistant: You pay €1,250", "outdated"},
		{"assistant: Be there at 9:30", "outdated"},
		{"assistant: Feed your two cats", "outdated"},
		{"assistant: You have two options", "quotation"},
	} {
		word := "case" + strings.Repeat(string(rune('a'+i)), 6)
		m.chat(100, c[0]+" "+word)
		if got := m.read(recall.Recall, find.SearchRequest{Text: word, Limit: 1}).Hits[0].Answer.Verdict; got != c[1] {
			t.Errorf("%q is %s", c[0], got)
		}
	}
}

func TestFindingsOnDifferentWordsOfTheQueryDoNotFold(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(3, "assistant: The fern is harmless.")
	m.chat(2, "assistant: The palm is harmless.")
	m.chat(1, "assistant: The fern is harmless to cats.")
	replies := sectionOf(m.context("Is a fern or a palm better for cats?", 30), "replies")
	if all := querytest.AsJSON(replies); replies.Total != 2 || !strings.Contains(all, "palm is") || !strings.Contains(all, "to cats") {
		t.Error(all)
	}
}

func TestASlipOfTheAssistantIsNotTheNewestEvidence(t *testing.T) {
	for role, isEvidence := range map[string]bool{"user": true, chat.Assistant: false} {
		m := newMemory(t, "ann/")
		m.say(9, "I am allergic to nuts.", "allergy", "nuts")
		m.Put(querytest.Extracted(m.chat(1, role+": It is gluten.")[0], "ann/user", "allergy", "gluten", func(a *assertion.Assertion) {
			a.Confidence, a.SourceMetadata = 0.36, fmt.Appendf(nil, `{%q:%q}`, chat.MetaRole, role)
		}))
		line := sectionOf(m.context("allergy", 10), "facts").Lines[0].Text
		if !strings.Contains(line, "against: gluten") || strings.Contains(line, "newest evidence") != isEvidence {
			t.Errorf("after the %s, the line is %s", role, line)
		}
		hits := querytest.AsJSON(m.read(recall.Recall, find.SearchRequest{Text: "gluten", Limit: 10}))
		if strings.Contains(hits, `"newer"`) != isEvidence {
			t.Errorf("after the %s, the hits are %s", role, hits)
		}
	}
}

func TestUncheckedWordsOfBothSpeakersCanBeOrdered(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(1, "assistant: Your network is Heron.", "user: I renamed the network to Osprey.")
	c := m.context("network", 30)
	for name, want := range map[string]string{"replies": "passage 1)", "quotations": "passage 2)"} {
		if line := sectionOf(c, name).Lines[0].Text; !strings.HasSuffix(line, want) {
			t.Error(line)
		}
	}
}

func TestRepeatsDoNotCrowdOutACorrection(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(90, "user: My wifi network is called Heron.")
	for i := range uint64(40) {
		m.chat(80-i, "user: What is my wifi network called?", []string{"assistant: It is Heron.", "assistant: Your wifi network is called Heron!"}[i%2])
	}
	m.chat(1, "user: I renamed the network to Osprey.")
	const asked = "What is my wifi network called?"
	c := m.context(asked, 30)
	checkLines(t, c, "quotations", `"user: My wifi network is called Heron."`, `"user: I renamed the network to Osprey."`)
	checkLines(t, c, "replies", `"user: What is my wifi network called?" reply: "assistant: Your wifi network is called Heron!" (from chat41;`)
	if heading := sectionOf(c, "quotations").Heading; !strings.Contains(heading, "Nothing was checked, and later words may overrule") {
		t.Errorf("the heading is %q", heading)
	}

	var pages []string
	req := find.SearchRequest{Text: asked, Limit: 1}
	for more := true; more; {
		page := m.read(recall.Recall, req)
		pages, more = append(pages, page.Hits[0].Answer.Text), page.NextCursor != ""
		if page.Total != 4 || more && req.From.Continue(page.NextCursor) != nil {
			t.Fatal(querytest.AsJSON(page))
		}
	}
	if len(pages) != 4 || !strings.Contains(pages[1], "Osprey") {
		t.Errorf("the pages have %q", pages)
	}
}

func TestWhatDiffersDoesNotFold(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(1, "assistant: The lamp is on.", "assistant: The lamp is off.", "assistant: The lamp is not on.",
		"assistant: The lamp is at -5.", "assistant: The lamp is at 5.", "user: The lamp is on.")
	if got := m.read(recall.Recall, find.SearchRequest{Text: "lamp", Limit: 10}); got.Total != 6 || got.Hits[0].Answer.Text != "user: The lamp is on." {
		t.Error(querytest.AsJSON(got))
	}
}

func TestEachReplyOfAPersonIsEvidence(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(9, "assistant: Any allergies?", "user: Nuts.")
	m.chat(5, "assistant: Any allergies?", "user: Penicillin.")
	m.chat(1, "assistant: Allergies are common. Anything else?", "user: Goodbye.")
	c := m.context("allergies", 30)
	if people := querytest.AsJSON(sectionOf(c, "quotations")); !strings.Contains(people, "Nuts") || !strings.Contains(people, "Penicillin") || strings.Contains(people, "Goodbye") {
		t.Error(people)
	}
	checkLines(t, c, "replies", `"assistant: Allergies are common. Anything else?"`)
}

func TestWeakMatchesDoNotHideAFindingOfTheAssistant(t *testing.T) {
	m := newMemory(t, "ann/")
	for i := range 15 {
		m.chat(1, fmt.Sprintf("user: I missed ferry %d.", i))
	}
	m.chat(1, "assistant: The ferry leaves at dawn.")
	hits := m.read(recall.Recall, find.SearchRequest{Text: "When does the ferry leave?", Limit: 10}).Hits
	if got := hits[9].Answer.Text; !strings.Contains(got, "dawn") {
		t.Errorf("the tenth hit is %q", got)
	}
}
