package mcp

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestAnswerRow(t *testing.T) {
	value := func(text, verdict, source string) v1.AnswerValue {
		return v1.AnswerValue{Text: text, Verdict: verdict, Voices: 1, Sources: []v1.AnswerSource{{Hash: client.SourceHash(source), Name: source}}}
	}
	signed := func(text, cited string, signers ...assertion.AgentID) v1.AnswerValue {
		v := value(text, "disputed", "label")
		v.Sources[0].Cited, v.Sources[0].Signers = cited, v1.SignersOf(signers...)
		return v
	}
	ada, ben := assertion.AgentID{0xad}, assertion.AgentID{0xbe}
	type values = []v1.AnswerValue
	for want, a := range map[string]*v1.Answer{
		`p = 1 (disputed; from label; vs 2 [label (cited as "a (blog)")])`: {
			Verdict: "disputed", Shown: values{signed("1", "", ada)}, Against: values{signed("2", "a (blog)", ada)},
		},
		"p = 1 (disputed; from label by @ad0000000000; vs 2 [label by @be0000000000 and 1 other])": {
			Verdict: "disputed", Shown: values{signed("1", "", ada)}, Against: values{signed("2", "", ben, ada)},
		},
		"p = 7 m (leading; from map; previously 6 m)": {Verdict: "leading", Shown: values{value("7 m", "leading", "map")}, Previously: values{{Text: "6 m"}}},
		"p = a (leading; from x; since unknown (history expired); until 2030-01-01T00:00:00Z)": {
			Verdict: "leading", Shown: values{value("a", "leading", "x")}, Held: v1.Held{SinceUnknown: v1.CauseHorizon, ValidUntil: 1893456000},
		},
		"p = a [x] or b [y] (tied)":             {Verdict: "tied", Text: "a or b", Shown: values{value("a", "tied", "x"), value("b", "tied", "y")}},
		"p = a [x], b [y] or c [z] (tied)":      {Verdict: "tied", Shown: values{value("a", "tied", "x"), value("b", "tied", "y"), value("c", "tied", "z")}},
		"p = a, b (disputed for b; from x)":     {Verdict: "disputed", Shown: values{value("a", "confirmed", "x"), value("b", "disputed", "x")}},
		`p = "not now" (single_source; from x)`: {Verdict: "single_source", Shown: values{value("not now", "single_source", "x")}},
		`p = "1 [FDA]" (disputed; from "x\nMore: y"; vs "2 (confirmed)" ["z]; settled"]; warning: spam)`: {
			Verdict: "disputed", Shown: values{value("1 [FDA]", "disputed", "x\nMore: y")}, Against: values{value("2 (confirmed)", "", "z]; settled")},
			Findings: []assertion.Finding{{Code: "spam"}},
		},
		"p: the node sent no answer": nil,
	} {
		if got := (layout{budget: 1600}).answerRow("s", "p", a).text; got != "s | "+want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func testDenial(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	const question = `"subject":"Yew berry","predicate":"suitable_for"`
	agent.Call(`state {` + question + `,"value":"jam","source":"field guide","metadata":{"denies":true}}`)
	for _, call := range []string{
		`ask {` + question + `}`, `describe {"subject":"Yew berry"}`, `search {"query":"yew"}`, `changes {"since":"1h","subject":"Yew*"}`,
	} {
		agent.Call(call, "suitable_for = not jam (single_source; from field guide")
	}
}

func testCited(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	const question = `"subject":"Foxglove","predicate":"dose"`
	agent.Call(`state {` + question + `,"value":"1 g","source":"herb blog"}`)
	if _, err := c.RegisterSource(t.Context(), &assertion.Source{Hash: client.SourceHash("herb blog"), Title: "Pharmacopoeia"}); err != nil {
		t.Fatal(err)
	}
	for _, call := range []string{`ask {` + question + `}`, `describe {"subject":"Foxglove"}`} {
		agent.Call(call, "from Pharmacopoeia (cited as herb blog)")
	}
}

func testLists(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	const question = `"subject":"Night bus","predicate":"stop"`
	const claim = question + `,"source":"route map","value":`
	holds := func(want ...string) {
		t.Helper()
		answer := mcptest.After(agent.Call(`ask {`+question+`}`), "Night bus | stop = ")
		shown, _, _ := strings.Cut(answer, " (single_source")
		for _, value := range want {
			if !strings.Contains(shown, value) || strings.Count(shown, ",") != len(want)-1 {
				t.Errorf("got %s, want %v", answer, want)
			}
		}
	}
	text := agent.Call(`state {"claims":[{` + claim + `"Quay"},{` + claim + `["Mint",12]}]}`)
	mustLack(t, text, "replaces")
	mustLack(t, text, "Your own")
	holds("Quay", "Mint", "12")

	agent.Refused(`correct {`+claim+`"Pier"}`, "corrects is missing")
	agent.Call(`correct {` + claim + `"Pier","corrects":"` + firstHash(text) + `"}`)
	holds("Pier", "Mint", "12")

	text = agent.Call(`state {`+claim+`["Zoo","Mint"]}`, "It replaces", " Pier")
	mustLack(t, mcptest.After(text, "It replaces"), "Mint")
	holds("Zoo", "Mint")
	agent.Call(`correct {` + claim + `["Zoo","Arena"]}`)
	holds("Zoo", "Arena")
	agent.Call(`state {`+claim+`"Depot"}`, "It replaces", " Zoo", " Arena", "previously")
	holds("Depot")

	const fare = `"subject":"Night bus","predicate":"fare","source":"route map"`
	agent.Call(`state {"claims":[{`+fare+`,"value":2,"time":"2024-01-01"},{`+fare+`,"value":3,"time":"2025-01-01"}]}`, "fare = 3 (", "previously 2 stated 2024-01-01")
	agent.Call(`ask {"subject":"Night bus","predicate":"fare","since":true}`, "fare = 3 (", "; since 20")
	agent.Call(`find {"where":["fare=3"],"since":true}`, "fare = 3 (", "; since 20")
	agent.Refused(`state {"subject":"Night bus","predicate":"stemedb:passage","value":"It is late.","source":"driver"}`, "call remember")
	for _, bad := range []string{`[]`, `["a",null]`, `[["a"]]`} {
		agent.Refused(`state {`+claim+bad+`}`, "value: ")
	}
}

func testSpellings(t *testing.T, c *client.Client) {
	agent, exact := signingAgent(t, c, ""), mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key("exact"), ExactNames: true}))
	agent.Call(`state {"subject":"Signal Tower","predicate":"stair_count","value":88,"source":"Town Guide"}`)
	const other = `"subject":"signal-tower","predicate":"Stair count"`
	const answer = "Signal Tower | stair_count = "
	agent.Call(`state {`+other+`,"value":89,"source":"town_guide"}`, answer+"89 (single_source; from Town Guide", `Note: using the subject "Signal Tower"`)
	agent.Call(`correct {`+other+`,"value":90,"source":"TOWN GUIDE"}`, answer+"90", `using the source "Town Guide"`)
	for _, call := range []string{
		`ask {` + other + `}`, `search {` + other + `}`, `changes {"since":"1h",` + other + `}`, `search {"source":"town guide"}`,
		`find {"where":"Stair count > 5","sort":"-stair-count"}`,
		`find {"where":["Stair count:[90, 91]","!Stair count > 95"]}`,
	} {
		agent.Call(call, answer+"90", "Note: using the ")
	}
	agent.Call(`changes {"steps":true,`+other+`}`, "Answers, newest first", "stair_count = 90", "stair_count = 88", "changed by ", "claimed 88")
	agent.Call(`find {"where":"Stair count > 5","by":"stair-count"}`, "1 subject in 1 group", "1 single_source")
	agent.Call(`describe {"subject":"signal tower"}`, "stair_count = 90")
	agent.Call(`settle {`+other+`,"value":90,"reason":"counted"}`, answer+"90 (settled", "Note: using the ")

	exact.Call(`state {`+other+`,"value":70,"source":"rumour"}`, "signal-tower | Stair count = 70", "Warning: ")
	agent.Call(`ask {"subject":"Signal Tower","predicate":"stair_count"}`, "Other spellings with their own claims: signal-tower | Stair count")

	const paper = `state {"subject":"Signal Tower","predicate":"built","value":1871,"source":`
	agent.Call(paper + `"10.1000/tower.7"}`)
	exact.Call(paper+`"https://doi.org/10.1000/tower.7"}`, "(single_source; from 10.1000/tower.7)")
}
