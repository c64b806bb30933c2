package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

// extract stores what a model has read in a passage: the host of the site, which replaces some others.
func (m *memory) extract(p *assertion.Assertion, host string, replaced ...*assertion.Assertion) *assertion.Assertion {
	m.t.Helper()
	m.markRead(p)
	return m.update(querytest.Extracted(p, m.scope+"site", "host", host), replaced...)
}

func TestOnlyANewerFactMakesUnreadWordsOutdated(t *testing.T) {
	m := newMemory(t, "")
	for _, speaker := range []string{"assistant: ", "user: ", ""} {
		for _, daysApart := range []uint64{0, 1} {
			m.scope = fmt.Sprint("team", m.chats, "/")
			first := m.chat(4*daysApart, speaker+"The site is on Oak.")[0]
			m.chat(3*daysApart, speaker+"The site is still on Oak.")
			second := m.chat(2*daysApart, speaker+"The site is on Pine.")[0]
			m.chat(daysApart, speaker+"The site has returned to Oak.")
			m.extract(second, "Pine", m.extract(first, "Oak"))
			for word, want := range map[string]string{"still": "outdated", "returned": "quotation"} {
				if got := m.read(recall.Recall, find.SearchRequest{Text: word, Limit: 1}).Hits[0].Answer; got.Verdict != want {
					t.Errorf("with %d days between messages, %q is %s", daysApart, got.Text, got.Verdict)
				}
			}
		}
	}
}

func TestAnUnreadNoteThatIsSaidAnewIsNotOutdated(t *testing.T) {
	m := newMemory(t, "")
	for i := range 8 { // the hashes differ, and must not decide the order within a second
		m.scope = fmt.Sprint("team", i, "/")
		note := *m.chat(0, "The site is on Oak.")[0]
		oak := m.extract(&note, "Oak")
		pine := m.extract(m.chat(0, "The site is on Pine.")[0], "Pine", oak)
		note.SourceMetadata = append([]byte(`{"anew":1,`), note.SourceMetadata[1:]...)
		note.Signatures = nil
		note.Sign(claimtest.Key("owner"), querytest.Now)
		m.Put(&note)
		checkLines(t, m.context("site", 30), "quotations", `"The site is on Oak." (from`)
		checkLines(t, m.context("dinner", 30), "latest", `"The site is on Oak." (from`)
		if hits := querytest.AsJSON(m.read(recall.Recall, find.SearchRequest{Text: "Oak", Limit: 10})); strings.Contains(hits, "outdated") {
			t.Error(hits)
		}
		m.extract(m.chat(0, "The site is on Elm.")[0], "Elm", pine)
		checkLines(t, m.context("Oak", 30), "quotations", `"The site is on Oak." (outdated; now: site host = Elm`)
	}
}

func TestUnreadWordsAreMarkedByARetractionOrADecision(t *testing.T) {
	m := newMemory(t, "ann/")
	m.say(9, "I live in Graz.", "city", "Graz")
	porto := m.say(8, "I live in Porto.", "city", "Porto")
	m.say(7, "I drive a Volvo.", "car", "Volvo", m.say(8, "I drive a Skoda.", "car", "Skoda"))
	m.chat(5, "assistant: Porto is sunny.", "assistant: Wash the Skoda.")
	m.Put(querytest.Supersede(porto, assertion.Retracts, scenario.Start))
	m.Write("settle ann/user car Volvo")
	checkLines(t, m.context("sunny", 30), "replies", `"assistant: Porto is sunny." (outdated`)
	checkLines(t, m.context("wash", 30), "replies", `"assistant: Wash the Skoda." (outdated`)
}

func TestTheAssistantsUnreadWordsCannotReturnToAForgottenValue(t *testing.T) {
	m := newMemory(t, "")
	for _, c := range []struct{ retracted, want string }{
		{"nothing", "quotation"},
		{"claim", "outdated"},
		{"passage", "outdated"},
		{"source", "outdated"},
		{"restored claim", "quotation"},
	} {
		m.scope = fmt.Sprint("team", m.chats, "/")
		first := m.chat(3, "assistant: The site is on Oak.")[0]
		oak := m.extract(first, "Oak")
		if c.retracted == "restored claim" {
			m.Put(querytest.Supersede(oak, assertion.Retracts, scenario.Start-2))
			m.Put(querytest.Supersede(oak, assertion.Restores, scenario.Start-1))
		}
		said := m.chat(2, "assistant: The site is on Pine.", "assistant: The site is on Oak again.", "user: I chose Oak.")
		m.extract(said[0], "Pine", oak)
		switch c.retracted {
		case "claim":
			m.Put(querytest.Supersede(oak, assertion.Retracts, scenario.Start))
		case "passage":
			m.Put(querytest.Supersede(first, assertion.Retracts, scenario.Start))
		case "source":
			m.Put(&assertion.SourceStatus{Source: first.SourceHash, Retracted: true, Reason: "a test"})
		}
		for word, want := range map[string]string{"again": c.want, "chose": "quotation"} {
			if got := m.read(recall.Recall, find.SearchRequest{Text: word, Limit: 1}).Hits[0].Answer; got.Verdict != want {
				t.Errorf("after retracting %q, %q is %s", c.retracted, got.Text, got.Verdict)
			}
		}
		if c.want == "outdated" {
			checkLines(t, m.context("dinner", 30), "latest", `"user: I chose`)
		}
	}
}

func TestTheAssistantsUnreadStatementsFollowThoseOfPeople(t *testing.T) {
	m := newMemory(t, "team/")
	said := m.chat(1, "assistant: The site is on Oak.", "assistant: The site is on Pine.", "user: Lunch is ready.",
		"assistant: That failed, so I rolled back to Oak.", "assistant: Anything else?")
	m.extract(said[1], "Pine", m.extract(said[0], "Oak"))
	checkLines(t, m.context("site", 30), "latest", `"user: Lunch`, `"assistant: That failed, so I rolled back to Oak." (from`)
	m.markRead(said[3])
	checkLines(t, m.context("site", 30), "latest", `"user: Lunch`)
	m.chat(0, "assistant: It is on Oak.") // which repeats an outdated match
	checkLines(t, m.context("site", 30), "latest", `"user: Lunch`, `"assistant: It is on Oak." (from`)
	m.chat(0, "assistant: Step 1 ran.", "assistant: Step 2 ran.", "assistant: Step 3 ran.")
	checkLines(t, m.context("site", 30), "latest", `"user: Lunch`, `"assistant: Step 3`, `"assistant: Step 2`, `"assistant: Step 1`)
}
