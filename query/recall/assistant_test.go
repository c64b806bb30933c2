package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

// reply stores a message of the assistant with a claim from it.
func (m *memory) reply(daysAgo uint64, text, predicate, value string) *assertion.Assertion {
	m.t.Helper()
	claim := querytest.Extracted(m.chat(daysAgo, "assistant: "+text)[0], m.scope+"user", predicate, value, func(a *assertion.Assertion) {
		a.Confidence, a.SourceMetadata = 0.36, fmt.Appendf(nil, `{"source":"chat",%q:%q}`, chat.MetaRole, chat.Assistant)
	})
	m.Put(claim)
	return claim
}

func (m *memory) hits(text string) []v1.SearchHit {
	m.t.Helper()
	return m.read(recall.Recall, find.SearchRequest{Text: text, Limit: 10}).Hits
}

func TestTheAssistantsValueIsARivalUntilItIsReplaced(t *testing.T) {
	m := newMemory(t, "ann/")
	m.say(9, "My flight is LH1, by the window near Mara.", "flight", "LH1")
	rebooked := m.reply(5, "I have moved your flight to LH2.", "flight", "LH2")
	m.chat(4, "assistant: Enjoy flight LH2 with its famous pretzels.")
	m.Write(fmt.Sprintf("ticket: ann/user flight LH1 at=%d", -8*day))
	if line := sectionOf(m.context("flight", 30), "facts").Lines[0].Text; !strings.Contains(line, "against: LH2 according to the assistant") {
		t.Errorf("after an older claim, the line is %s", line)
	}
	if rival := m.hits("user flight")[0].Answer.Against[0]; rival.Sources[0].Name != "the assistant in chat" {
		t.Errorf("the rival is %+v", rival)
	}

	stated := &assertion.Assertion{Subject: "ann/user", Predicate: "flight", Object: assertion.Text("LH1"), Confidence: 1,
		SourceClass: assertion.Expert, SourceHash: assertion.Hash{7}, Timestamp: scenario.Start}
	stated.Sign(claimtest.Key("owner"), scenario.Start)
	replacement := querytest.Supersede(rebooked, assertion.Replaces, scenario.Start)
	replacement.By = new(stated.ContentHash())
	m.Put(stated, replacement)
	c := m.context("flight", 30)
	checkLines(t, c, "facts", "user flight = LH1 (changed; from ")
	if all := querytest.AsJSON(c); strings.Contains(all, "disputed") || strings.Count(all, "outdated; now: user flight = LH1") != 2 {
		t.Error(all)
	}
	for _, words := range []string{"flight", "LH1", "LH2"} {
		if all := querytest.AsJSON(m.hits(words)); strings.Contains(all, "disputed") || strings.Contains(all, `"against"`) {
			t.Errorf("%s: %s", words, all)
		}
	}
}

func TestTheAssistantsValueInAListIsMarked(t *testing.T) {
	m := newMemory(t, "ann/")
	m.Write(`describe allergy '{"values":"many"}'`)
	m.say(9, "I cannot eat nuts.", "allergy", "nuts")
	m.reply(1, "You cannot eat gluten.", "allergy", "gluten")
	for _, words := range []string{"allergy", "antibiotics"} {
		checkLines(t, m.context(words, 30), "facts", "user allergy = nuts, gluten (gluten only according to the assistant")
	}
	marked := map[string]bool{}
	for _, hit := range m.hits("allergy") {
		for _, v := range hit.Answer.Shown {
			marked[v.Text] = v.Sources[0].Name == "the assistant in chat"
		}
	}
	if len(marked) != 2 || !marked["gluten"] || marked["nuts"] {
		t.Errorf("the assistant is named for %v", marked)
	}
}
