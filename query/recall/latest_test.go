package recall_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/recall"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const wifiQuestion = "What is my wifi called?"

func TestACorrectionThatSharesNoWordFollows(t *testing.T) {
	m := newMemory(t, "bob/")
	m.chat(0, "user: I own a kayak.")
	m.scope = "ann/"
	m.chat(90, "user: My wifi is called Heron.")
	var messages []string
	for range 40 {
		messages = append(messages, "user: "+wifiQuestion, "assistant: It is Heron.")
	}
	m.chat(9, messages...)
	m.chat(3, "user: I renamed it to Puffin.", "assistant: Noted.", "user: Will it rain?")
	m.say(2, "I drive a Volvo.", "car", "Volvo")
	m.chat(1, "A manual begins.", "It goes on.")
	c := m.context(wifiQuestion, 30)
	checkLines(t, c, "quotations", `"user: My wifi is called Heron."`)
	checkLines(t, c, "latest", `"user: I renamed it to Puffin."`, `"assistant: Noted."`, `"assistant: It is Heron."`)

	filtered := find.SearchRequest{Text: wifiQuestion, Limit: 30, Filter: assertion.Filter{Source: new(query.SourceHash("chat2"))}}
	checkLines(t, m.read(recall.Context, filtered).Context, "latest")
	m.scope = ""
	checkLines(t, m.context(wifiQuestion, 30), "latest")
}

func TestWhatWasSaidRightAfterAMatchFollowsHoweverOldItIs(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(90, "user: My wifi is called Heron.", "assistant: Noted.", "user: Sorry, I meant Puffin.")
	var messages []string
	for i := range 60 {
		messages = append(messages, fmt.Sprintf("user: I planted tree %d.", i))
	}
	m.chat(1, messages...)
	lines := sectionOf(m.context(wifiQuestion, 30), "latest").Lines
	if len(lines) != 7 || !strings.Contains(lines[0].Text, "Puffin") || !strings.Contains(lines[1].Text, "tree 59") {
		t.Error(querytest.AsJSON(lines))
	}
}

func TestARequestWithoutAQuestionMarkIsQuotedOnce(t *testing.T) {
	m := newMemory(t, "ann/")
	m.chat(2, "user: remind me of my wifi name", "assistant: It is Heron.")
	m.chat(1, "user: When I moved, the wifi got slow.", "assistant: Sorry to hear that.")
	c := m.context("wifi name", 30)
	checkLines(t, c, "quotations", `"user: When I moved`)
	if all := querytest.AsJSON(c); strings.Count(all, "remind me") != 1 || !strings.Contains(all, "Heron") {
		t.Error(all)
	}
}
